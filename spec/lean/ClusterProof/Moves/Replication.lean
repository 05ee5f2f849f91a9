import ClusterProof.Moves.Consequences
/-!
# Accepting an AppendEntries is a move

The follower ends up with a log that has the message's last position, and loses nothing that is
committed or can still be.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w : World} {i : ServerId} {k u : Int} {p q e : Pos} {l : Log} {m : Message}

/-- The log has all entries of the message already. -/
def Present (l : Log) (m : Message) : Prop := ∀ k, 1 ≤ k → k ≤ Len m.entries →
  m.prevLogIndex + k ≤ Len l ∧ (l (m.prevLogIndex + k)).term = (m.entries k).term

/-- The consistency check of AppendEntries. -/
abbrev Matches (l : Log) (m : Message) : Prop :=
  m.prevLogIndex = 0 ∨ m.prevLogIndex ≤ Len l ∧ (l m.prevLogIndex).term = m.prevLogTerm

/-- The tests of `HandleAppendEntries`, by positions. -/
theorem Carries.accept {T whole} (c : Carries T m e whole) (t : T.OK) (path : Path T q l)
    (fits : Matches l m) :
    (Present l m ↔ T.has q e) ∧ Path T e (Concat (SubSeq l 1 m.prevLogIndex) m.entries) := by
  obtain ⟨pos, len, term⟩ := c.prev
  have := len_nonneg m.entries
  have := len_nonneg l
  have index := c.path.len
  have own := t.refl c.path.written
  have prev := c.path.has t pos (by omega)
  have mine : T.has q ⟨termAt whole m.prevLogIndex, m.prevLogIndex⟩ := by
    have := path.has t pos (by unfold Matches at fits; omega)
    grind [termAt]
  refine ⟨⟨fun present => ?_, fun has k a b => ?_⟩, c.path.prefix t own (by grind) fun k a b => ?_⟩
  · rw [c.path.last t]
    have := present (Len m.entries)
    have := c.entries (Len m.entries)
    have := path.entry (Len whole)
    by_cases Len m.entries = 0 <;> grind [termAt]
  · have := path.pos t has
    exact ⟨by omega, by rw [c.entries k a b, path.agree c.path t has own _ (by omega) (by omega)]⟩
  · have := path.agree c.path t mine prev k a
    have := c.entries (k - m.prevLogIndex)
    grind

/-- A follower keeps its log if that has `e`, and otherwise takes the log that ends there. -/
theorem Inv.follow (I : Inv w) (i p l n a c) (sent : InTerm w.tree u e) (path : Path w.tree p l)
    (has : w.tree.has p e)
    (may : w.isRejoining i = false ∧ w.role i = "Follower" ∧ w.currentTerm i = u)
    (is : p = w.last i ∨ p = e ∧ ¬ w.tree.has (w.last i) e)
    (saved : n = p.index ∨ n = w.saved i ∧ (w.last i).index ≤ p.index ∧ a = w.applied i)
    (applied : a = w.applied i ∨ Knows w.tree w.committed u e a ∧ a ≤ Len w.chosen)
    (commit : c = w.commitIndex i ∨ Knows w.tree w.committed u e c) :
    Move w { w with
      last := EXCEPT w.last i p
      log := EXCEPT w.log i l
      saved := EXCEPT w.saved i n
      applied := EXCEPT w.applied i a
      commitIndex := EXCEPT w.commitIndex i c } := by
  obtain ⟨active, follows, rfl⟩ := may
  have t := I.pos.tree
  -- The new log keeps the committed entries, and all that lie on the path to `e`.
  have stays {k} (h : Knows w.tree w.committed (w.currentTerm i) (w.last i) k) :
      Knows w.tree w.committed (w.currentTerm i) p k :=
    is.elim (· ▸ h) fun is => is.1 ▸ I.pos.knownStays h sent is.2
  have keeps {x} (old : w.tree.has (w.last i) x) (h : w.tree.has e x ∨ w.tree.has x e) :
      w.tree.has p x :=
    is.elim (· ▸ old) fun is => is.1 ▸ h.resolve_right (is.2 <| t.trans old ·)
  have ka : Knows w.tree w.committed (w.currentTerm i) p a :=
    applied.elim (· ▸ stays (I.applied i)) (·.1.longer t has)
  have kc : Knows w.tree w.committed (w.currentTerm i) p c :=
    commit.elim (· ▸ stays (I.known i (by simp [follows]))) (·.longer t has)
  have := I.bounds i
  have := ka.le t
  have := sent.le t
  have := (I.pos.last i).2
  refine .store i p l n a c ⟨active, follows, path.written, by grind⟩ ⟨path, ka, kc, by grind⟩
    (fun x ack => ?_) fun _ _ _ x inTerm old => keeps old (sent.total inTerm t)
  -- An acknowledged position that is not dropped lies on that path.
  refine Classical.or_iff_not_imp_right.2 fun kept => ?_
  have old := (I.pos.ackHeld ack active).resolve_right kept
  have new := keeps old (I.pos.onPath (t.le old).2.1 (by have := t.le old; omega) kept sent)
  have := (I.ackSaved i x ack active).resolve_right kept
  exact ⟨new, by have := t.le new; omega⟩
