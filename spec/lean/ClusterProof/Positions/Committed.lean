import ClusterProof.Positions.Consequences
import ClusterProof.Positions.Knowledge
/-!
# Committed entries and deposed leaders

By the invariant, committed positions form one log that every later leader has, and a deposed leader
cannot reach a quorum.
-/
namespace Tla.Cluster.Positions.Inv
variable [Constants] {s s' : Positions} {u u' k k' : Int} {p q e : Pos} {i j : ServerId}
  {l l' : Log}

theorem knowsZero (I : s.Inv) (w : s.tree.written q) (le : q.term ≤ u) :
    Knows s.tree s.committed u q 0 :=
  have g := I.tree.le (I.tree.hasGuard w)
  ⟨Int.le_refl _, _, I.tree.root w, Int.le_refl _, _, I.guardCommitted q w, by omega,
    I.tree.root g.2.1⟩

/-- All committed positions lie on one path. -/
theorem doneTotal (I : s.Inv) (a : Done s.tree s.committed u p) (b : Done s.tree s.committed u' q) :
    s.tree.has p q ∨ s.tree.has q p := by
  obtain ⟨c, cc, -, a⟩ := a
  obtain ⟨d, cd, -, b⟩ := b
  have : d ≼ c ∨ c ≼ d := by order
  exact I.tree.across (this.imp (I.held cd (I.committed c cc)) (I.held cc (I.committed d cd))) a b

/--
The leader of a term is on one path with each position up to that term, unless that is dropped.
-/
theorem onPath (I : s.Inv) (w : s.tree.written p) (le : p.term ≤ u) (kept : ¬ Dropped s.elected p)
    (h : InTerm s.tree u e) : s.tree.has e p ∨ s.tree.has p e := by
  obtain ⟨q, term, has⟩ := h
  have wq := (I.tree.le has).1
  refine I.tree.across ?_ has (I.tree.refl w)
  by_cases same : p.term = q.term
  · exact I.tree.totalTerm wq w same
  · exact .inl ((I.hasOrDropped w wq (by order)).resolve_right kept)

/-- A leader's commit index is valid for any log that it sends. -/
theorem reached (I : s.Inv) (r : Reaches s.committed u k) (h : InTerm s.tree u e)
    (le : 0 ≤ k' ∧ k' ≤ k ∧ k' ≤ e.index) : Knows s.tree s.committed u e k' := by
  obtain ⟨c, cc, term, index⟩ := r
  have w := I.committed c cc
  have own : Knows s.tree s.committed u c k' :=
    ⟨le.1, c, I.tree.refl w, by omega, c, cc, term, I.tree.refl w⟩
  exact (I.onPath w term (I.kept c cc) h).elim (own.longer I.tree) (own.shorter I.tree · le.2.2)

/-- A leader's log that replaces `q` has the committed part of `q`. -/
theorem knownStays (I : s.Inv) (known : Knows s.tree s.committed u q k) (h : InTerm s.tree u e)
    (new : ¬ s.tree.has q e) : Knows s.tree s.committed u e k := by
  obtain ⟨pos, p, has, le, c, cc, term, hp⟩ := known
  have we : s.tree.written e := h.elim fun _ h => (I.tree.le h.2).2.1
  have := I.tree.across (I.onPath (I.committed c cc) term (I.kept c cc) h) (I.tree.refl we) hp
  exact ⟨pos, p, this.resolve_right fun h => new (I.tree.trans has h), le, c, cc, term, hp⟩

theorem doneInTerm (I : s.Inv) (h : Done s.tree s.committed p.term p) : s.committed p :=
  let ⟨c, cc, _, has⟩ := h
  have := I.tree.le has
  I.committedDown c p cc ⟨this.2.1, by omega, this.2.2.2⟩

/-- A leader has all that was committed up to its term. -/
theorem leaderKnows (I : s.Inv) (h : s.role i = "Leader") (r : Reaches s.committed u k)
    (le : u ≤ s.currentTerm i)
    (pos : 0 ≤ k) : Knows s.tree s.committed u (s.last i) k :=
  let ⟨c, cc, term, index⟩ := r
  have w := I.committed c cc
  ⟨pos, c, I.held cc (I.last i).1 (I.leaderLatest h w (by omega)), index, c, cc, term,
    I.tree.refl w⟩

/-- Two logs agree on their committed entries. -/
theorem hasChosen (I : s.Inv) (path : Path s.tree q l) (known : Knows s.tree s.committed u q k)
    (chosen : IsChosen s.tree s.committed l') (le : k ≤ Len l') : ∀ n, 1 ≤ n → n ≤ k →
    l n = l' n := by
  obtain ⟨c, _, other, done⟩ := chosen
  have has := path.has I.tree known.1 (path.len ▸ (known.le I.tree).2)
  exact path.agree other I.tree has
    (I.tree.longerHas (I.doneTotal done (known.done I.tree has (Int.le_refl _))) (other.len ▸ le))

theorem deposers (I : s.Inv) (h : Deposed s.elected u) (pos : 0 ≤ u) : ∃ S, Deposers s u S :=
  let ⟨_, e, lt⟩ := h
  let ⟨r, e, a, b⟩ := I.follows e pos lt
  ⟨_, r, e, a, b, (I.won r e).2, fun _ => id⟩

/-- No deposer returns to the term, even with a new disk. -/
theorem deposersLeft (I : s.Inv) {S} (h : Deposers s u S) (member : S j) (pos : 1 ≤ u) :
    s.currentTerm j ≠ u := by
  obtain ⟨r, e, _, -, -, all⟩ := h
  have := I.left e (all j member)
  have := I.rejoining j
  clear all
  grind

/-- Each quorum of a deposed leader contains a deposer other than itself. -/
theorem deposersMeet (I : s.Inv) {S S' : ServerId → Prop} (leads : s.role i = "Leader")
    (h : Deposers s (s.currentTerm i) S)
    (quorum : Quorum (s.tree.voters (s.last i)) fun j => j = i ∨ S' j) : ∃ j, S j ∧ S' j := by
  have ⟨r, e, a, b, c, _⟩ := h
  obtain ⟨j, member, rfl | other⟩ := I.successorClose leads e a b c quorum
  · exact (I.deposersLeft h member (I.led_pos (I.led j leads)) rfl).elim
  · exact ⟨j, member, other⟩

/-- No entry is from a term after that of the latest leader. -/
theorem belowTop (I : s.Inv) (h : ¬ Deposed s.elected u) (pos : 0 ≤ u) (w : s.tree.written p) :
    p.term ≤ u :=
  Int.not_lt.1 fun lt => h <| (I.written p w (by omega)).imp fun _ => .imp_right (by omega)
