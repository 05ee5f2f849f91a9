import ClusterProof.Positions.Invariant
/-!
# Consequences of the invariant in one state

The three quorum arguments are here: a stale request cannot win (`fresh`), no term has two leaders
(`noRival`), and what a quorum acknowledges is not dropped (`quorumKept`).
-/
namespace Tla.Cluster.Positions.Inv
variable [Constants]
variable {s : Positions} {i j : ServerId} {p q g : Pos} {r : RequestRec} {k u : Int} {v : ValueId}

theorem elected (I : s.Inv) (h : s.elected r) : s.tree.written r.last ∧ r.last.term < r.term :=
  I.requests _ (I.won r h).1

theorem led_pos (I : s.Inv) (h : Led s.elected u i) : 1 ≤ u := by
  obtain ⟨q, h⟩ := h
  have := I.elected h
  have := I.tree.sign this.1
  order

theorem led_once (I : s.Inv) (a : Led s.elected u i) (b : Led s.elected u j) : i = j :=
  let ⟨_, a⟩ := a
  let ⟨_, b⟩ := b
  congrArg (·.from) (I.electionSafety _ _ a b rfl)

theorem oneLeader (I : s.Inv) (a : s.role i = "Leader") (j) (b : s.role j = "Leader")
    (same : s.currentTerm j = s.currentTerm i) : j = i := I.led_once (same ▸ I.led j b) (I.led i a)

theorem active (I : s.Inv) (h : s.role i = "Leader" ∨ s.role i = "Candidate") :
    s.isRejoining i = false := by
  have := I.rejoining i
  grind

theorem leaderHas (I : s.Inv) (h : s.role i = "Leader") (w : s.tree.written p)
    (term : p.term = s.currentTerm i) : s.tree.has (s.last i) p :=
  I.tree.sameTerm (I.last i).1 w (term.trans (I.leaderTerm i h).symm) (I.leaderTip i p h w term)

/-- The first leader after term `u` on the way to `q`. -/
theorem first (I : s.Inv) (w : s.tree.written q) (pos : 0 ≤ u) (lt : u < q.term) :
    ∃ r, s.elected r ∧ u < r.term ∧ r.last.term ≤ u ∧ s.tree.has q r.last := by
  induction n : q.term.toNat using Nat.strongRecOn generalizing q with
  | _ _ earlier =>
    obtain ⟨r, e, term⟩ := I.written q w (by omega)
    have has := I.begins r q e w term.symm
    have ok := I.elected e
    by_cases le : r.last.term ≤ u
    · exact ⟨r, e, by omega, le, has⟩
    · obtain ⟨x, a, b, c, d⟩ := earlier _ (by omega) ok.1 (by omega) rfl
      exact ⟨x, a, b, c, I.tree.trans has d⟩

/-- If a term after `u` has a leader, then one was elected with no entry after term `u`. -/
theorem follows (I : s.Inv) (e : s.elected r) (pos : 0 ≤ u) (lt : u < r.term) :
    ∃ r, s.elected r ∧ u < r.term ∧ r.last.term ≤ u := by
  by_cases le : r.last.term ≤ u
  · exact ⟨r, e, lt, le⟩
  · exact (I.first (I.elected e).1 pos (by omega)).imp fun _ h => ⟨h.1, h.2.1, h.2.2.1⟩

/-- A log has each position below its end that is not dropped. -/
theorem hasOrDropped (I : s.Inv) (wp : s.tree.written p) (wq : s.tree.written q) (le : p ≼ q) :
    s.tree.has q p ∨ Dropped s.elected p := by
  rcases le with lt | same
  · obtain ⟨r, e, _, _, has⟩ := I.first wq (I.tree.sign wp).1 lt
    by_cases le : p ≼ r.last
    · exact .inl (I.tree.trans has (I.tree.sameTerm (I.elected e).1 wp (by order) (by order)))
    · exact .inr ⟨r, e, ‹_›, le⟩
  · exact .inl (I.tree.sameTerm wq wp same.1 same.2)

/-- So it has each committed position below its end. -/
theorem held (I : s.Inv) (c : s.committed p) (w : s.tree.written q) (le : p ≼ q) : s.tree.has q p :=
  (I.hasOrDropped (I.committed p c) w le).resolve_right (I.kept p c)

theorem ackHeld (I : s.Inv) (a : s.acks i p) (active : s.isRejoining i = false) :
    s.tree.has (s.last i) p ∨ Dropped s.elected p :=
  ((I.ackKept i p a).resolve_left (by simp [active])).elim
    (I.hasOrDropped (I.acks i p a) (I.last i).1) .inr

/-- Two logs that reach each other's guards have intersecting quorums. -/
theorem close (I : s.Inv) (wp : s.tree.written p) (wq : s.tree.written q) (a : s.tree.guard q ≼ p)
    (b : s.tree.guard p ≼ q) : Close (s.tree.voters p) (s.tree.voters q) :=
  I.tree.configsAreClose (I.held (I.guardCommitted q wq) wp a) (I.held (I.guardCommitted p wp) wq b)

theorem guard_le (I : s.Inv) (w : s.tree.written q) : s.tree.guard q ≼ q :=
  I.tree.ordered (I.tree.hasGuard w)

/-- A stale request never gets a quorum. -/
theorem fresh (I : s.Inv) (w : s.tree.written r.last)
    (won : Quorum (s.tree.voters r.last) (⟨·, r⟩ ∈ s.votes)) :
    ¬ Stale s.committed r := fun stale => by
  obtain ⟨q, wq, ahead, ⟨guard, refuse⟩ | rfl⟩ := I.refused r stale
  · obtain ⟨j, a, b⟩ := I.close w wq guard (by have := I.guard_le w; order) won refuse
    exact b.1 a
  · exact ahead (I.tree.ordered (I.tree.root w))

theorem electedFresh (I : s.Inv) (e : s.elected r) : ¬ Stale s.committed r :=
  I.fresh (I.elected e).1 (I.won r e).2

theorem winnerFresh (I : s.Inv) (h : s.MayWin i) : ¬ Stale s.committed (s.request i) :=
  I.fresh (r := s.request i) (I.last i).1 h.quorum

/-- A request that is not stale reaches the guard of each log from an earlier term. -/
theorem reachesGuard (I : s.Inv) (fresh : ¬ Stale s.committed r) (w : s.tree.written q)
    (lt : q.term < r.term) :
    s.tree.guard q ≼ r.last := Classical.byContradiction fun h =>
  fresh ⟨_, I.guardCommitted q w, by have := I.guard_le w; order, h⟩

/-- Election safety: the quorums of two winners would share a server that voted twice. -/
theorem noRival (I : s.Inv) (h : s.MayWin i) (r) (e : s.elected r) : r.term ≠ s.currentTerm i :=
  fun same => by
  have own := I.candidate i h.role
  have a := I.requests _ own.1
  have b := I.elected e
  obtain ⟨j, x, y⟩ := I.close a.1 b.1 (I.reachesGuard (I.winnerFresh h) b.1 (by order))
    (I.reachesGuard (I.electedFresh e) a.1 (by order)) h.quorum (I.won r e).2
  rcases I.oneVote _ y _ x rfl same with is | stale | stale
  · exact own.2 ((show r = s.request i from is) ▸ e)
  · exact I.electedFresh e stale
  · exact I.winnerFresh h stale

theorem notLed (I : s.Inv) (h : s.MayWin i) (j) : ¬ Led s.elected (s.currentTerm i) j :=
  fun ⟨_, e⟩ => I.noRival h _ e rfl

theorem winnerTerm (I : s.Inv) (h : s.MayWin i) :
    0 ≤ (s.last i).term ∧ (s.last i).term < s.currentTerm i :=
  ⟨(I.tree.sign (I.last i).1).1, (I.requests _ (I.candidate i h.role).1).2⟩

/-- The winner's term has no entries yet. -/
theorem winnerFirst (I : s.Inv) (h : s.MayWin i) (p) (w : s.tree.written p) :
    p.term ≠ s.currentTerm i :=
  fun same =>
  let ⟨r, e, term⟩ := I.written p w (by have := I.winnerTerm h; omega)
  I.noRival h r e (term.trans same)

theorem winFits (I : s.Inv) (h : s.MayWin i) : s.tree.Fits (s.last i) (s.after i) NoOp ⟨0, 0⟩ :=
  ⟨(I.last i).1, by have := I.winnerTerm h; order, fun p w same => (I.winnerFirst h p w same).elim,
    (h.noOp · |>.elim)⟩

theorem writeFits (I : s.Inv) (h : s.MayWrite i v g) : s.tree.Fits (s.last i) (s.after i) v g :=
  ⟨(I.last i).1, ⟨rfl, (I.last i).2, I.led_pos (I.led i h.role)⟩,
    fun _ => I.leaderHas h.role, fun is =>
      have c := h.config is
      ⟨I.leaderHas h.role (I.committed g c.1) c.2.1, c.2⟩⟩

theorem leaderLatest (I : s.Inv) (h : s.role i = "Leader") (w : s.tree.written p)
    (le : p.term ≤ s.currentTerm i) : p ≼ s.last i := by
  have := I.leaderTerm i h
  have := I.leaderTip i p h w
  order

/-- A later leader has dropped what a leader appends next. -/
theorem nextDropped (I : s.Inv) (h : s.role i = "Leader") (e : s.elected r)
    (lt : s.currentTerm i < r.term) : Dropped s.elected (s.after i) := by
  obtain ⟨r, e, lt, le⟩ := I.follows e (by have := I.led_pos (I.led i h); omega) lt
  exact ⟨r, e, lt, by have := I.leaderTip i _ h (I.elected e).1; order⟩

/-- A leader's next position is beyond all written ones, unless it is dropped. -/
theorem nextLatest (I : s.Inv) (h : s.role i = "Leader") (w : s.tree.written p) :
    Dropped s.elected (s.after i) ∨ ¬ s.after i ≼ p := by
  by_cases lt : s.currentTerm i < p.term
  · obtain ⟨r, e, term⟩ := I.written p w (by have := I.led_pos (I.led i h); omega)
    exact .inl (I.nextDropped h e (by omega))
  · exact .inr (by have := I.leaderTip i p h w; order)

/-- The quorums of a leader meet those of a direct successor. -/
theorem successorClose (I : s.Inv) (h : s.role i = "Leader") (e : s.elected r)
    (lt : s.currentTerm i < r.term)
    (le : r.last.term ≤ s.currentTerm i) :
    Close (s.tree.voters r.last) (s.tree.voters (s.last i)) := by
  have w := (I.elected e).1
  refine I.close w (I.last i).1 (I.reachesGuard (I.electedFresh e) (I.last i).1 ?_) ?_
  · have := I.last i
    omega
  · have := I.guard_le w
    have := I.leaderLatest h w le
    order

/-- What a quorum has acknowledged is not dropped, or that quorum would meet the blocking one. -/
theorem quorumKept (I : s.Inv) (h : s.MayCommit i k) : ¬ Dropped s.elected ⟨s.currentTerm i, k⟩ :=
  fun dropped => by
  obtain ⟨r, e, lt, lacks, left⟩ := I.blocked _ dropped
  obtain ⟨j, a, b⟩ := I.successorClose h.role e lt (by order) left h.quorum
  exact a.2 b

/-- A voter of a leader has left all earlier terms, even if it has lost its disk since. -/
theorem left (I : s.Inv) (e : s.elected r) (voted : ⟨j, r⟩ ∈ s.votes)
    (active : s.isRejoining j = false) : r.term ≤ s.currentTerm j :=
  ((I.voteTerm _ voted).resolve_left (by simp [active])).resolve_left (I.electedFresh e)

/-- The votes of a lost disk are stale, or of terms up to the barrier. -/
theorem oldVote (I : s.Inv) {b} (h : s.MayRejoin i b u p) (v) (voted : v ∈ s.votes)
    (own : v.from = i) : Stale s.committed v.for ∨ v.for.term ≤ b.at.term := by
  obtain ⟨member, rfl, rejoins, start, c, -⟩ := h
  have := (I.barrierVotes b member rejoins start v voted own).resolve_left (I.kept _ c)
  exact (Int.lt_or_le b.at.term v.for.term).imp_left fun lt => ⟨_, c, lt, this⟩
