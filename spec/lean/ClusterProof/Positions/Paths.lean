import ClusterProof.Positions.Tree
/-!
# Logs as paths in the tree

Relates the spec's sequences of entries to positions. Log Matching follows, as `Path.agree`.
-/
namespace Tla.Cluster
variable [Constants] {T T' : Tree} {a n g p q r : Pos} {v : ValueId}

abbrev Log := Seq LogEntry

def termAt (l : Log) (k : Int) : Int := if k = 0 then 0 else (l k).term

/-- `l` is the log that ends at `q`. -/
structure Path (T : Tree) (q : Pos) (l : Log) : Prop where
  written : T.written q
  len : Len l = q.index
  entry : ∀ k, 1 ≤ k → k ≤ Len l → T.has q ⟨(l k).term, k⟩ ∧ T.value ⟨(l k).term, k⟩ = (l k).value

variable {l l' : Log} {k : Int}

theorem Path.grow (h : Path T q l) (t : T.OK) (more : T.Grows T') : Path T' q l :=
  ⟨more.written h.written, h.len, fun k a b =>
    have e := h.entry k a b
    ⟨more.has e.1, (more.value (t.le e.1).2.1).trans e.2⟩⟩

/-- Each index of the sequence is a position of the log. -/
theorem Path.has (h : Path T q l) (t : T.OK) (pos : 0 ≤ k) (le : k ≤ Len l) :
    T.has q ⟨termAt l k, k⟩ := by
  unfold termAt
  split
  · subst k
    exact t.root h.written
  · exact (h.entry k (by omega) le).1

/-- Each position of the log is an index of the sequence. -/
theorem Path.pos (h : Path T q l) (t : T.OK) (has : T.has q p) :
    0 ≤ p.index ∧ p.index ≤ Len l ∧ termAt l p.index = p.term := by
  have a := (t.sign (t.le has).2.1).2.1
  have b : p.index ≤ Len l := h.len ▸ (t.le has).2.2.2
  exact ⟨a, b, congrArg (·.term) (t.unique (h.has t a b) has rfl)⟩

theorem Path.last (h : Path T q l) (t : T.OK) : q = ⟨termAt l (Len l), Len l⟩ :=
  t.unique (t.refl h.written) (h.has t (len_nonneg l) (Int.le_refl _)) h.len.symm

/-- Log Matching. -/
theorem Path.agree (h : Path T q l) (h' : Path T r l') (t : T.OK) (hq : T.has q p) (hr : T.has r p)
    (k) (pos : 1 ≤ k) (le : k ≤ p.index) : l k = l' k := by
  have e := h.entry k pos (Int.le_trans le (h.pos t hq).2.1)
  have e' := h'.entry k pos (Int.le_trans le (h'.pos t hr).2.1)
  have same := t.unique (t.linear hq e.1 le) (t.linear hr e'.1 le) rfl
  have value := e.2.symm.trans (same ▸ e'.2)
  have term := congrArg (·.term) same
  generalize l k = x, l' k = y at value term
  cases x
  cases y
  simp_all

theorem Path.prefix (h : Path T q l) (t : T.OK) (has : T.has q p) (len : Len l' = p.index)
    (same : ∀ k, 1 ≤ k → k ≤ p.index → l' k = l k) : Path T p l' := by
  refine ⟨(t.le has).2.1, len, fun k pos le => ?_⟩
  rw [len] at le
  have e := h.entry k pos (Int.le_trans le (h.pos t has).2.1)
  exact same k pos le ▸ ⟨t.linear has e.1 le, e.2⟩

theorem Path.sub (h : Path T q l) (t : T.OK) (pos : 0 ≤ k) (le : k ≤ Len l) :
    Path T ⟨termAt l k, k⟩ (SubSeq l 1 k) :=
  h.prefix t (h.has t pos le) (by grind) (by grind)

theorem Path.append (h : Path T a l) (t : T.OK) (f : T.Fits a n v g) :
    Path (T.write a n v g) n (Append l ⟨n.term, v⟩) := by
  have := f.next
  have := h.len
  refine ⟨.inr rfl, by grind, fun k pos le => ?_⟩
  rw [len_append] at le
  rw [at_append pos le]
  split
  · exact ⟨.inr ⟨rfl, .inr (h.entry k pos ‹_›).1⟩, ((h.grow t (f.grows t)).entry k pos ‹_›).2⟩
  · obtain rfl : k = n.index := by omega
    exact ⟨.inr ⟨rfl, .inl rfl⟩, value_write⟩

/-- The last configuration in a sequence is that of its position. -/
theorem Path.config (h : Path T q l) (t : T.OK)
    (is : k = 0 ∨ 1 ≤ k ∧ k ≤ Len l ∧ IsConfig (l k).value)
    (last : ∀ j, 1 ≤ j → j ≤ Len l → IsConfig (l j).value → j ≤ k) :
    k = (T.change q).index ∧
    AsConfiguration (if k = 0 then .of Initial else (l k).value) = T.voters q := by
  have has := (t.changed h.written).1
  have := h.pos t has
  have := t.changeIsValue h.written
  have := last (T.change q).index
  have : 1 ≤ (T.change q).index → T.value (T.change q) = (l (T.change q).index).value := fun pos =>
    have e := h.entry _ pos (h.pos t has).2.1
    (congrArg T.value (t.unique has e.1 rfl)).trans e.2
  have := h.entry k
  have := @t.noLaterChange q ⟨(l k).term, k⟩
  have : AsConfiguration (.of Initial) = Initial := rfl
  clear last
  grind
