import ClusterProof.Positions.Growth
import ClusterProof.Induction
/-!
# Each step preserves the invariant on positions

There is one theorem for each field of `Inv`, which `Invariant.lean` explains. `I` is the invariant
before the step `h`.
-/
namespace Tla.Cluster.Positions.Keeps
variable [Constants] {s s' : Positions} (I : s.Inv) (h : Step s s')
include I h

theorem tree : s'.tree.OK := by
  steps h from I.tree
  case becomeLeader h => exact I.tree.write (I.winFits h)
  case write h => exact I.tree.write (I.writeFits h)

theorem last : clause% Inv.last s' := by
  intro j
  have := I.tree.empty
  steps h from I.last j <;> grind

theorem requests : clause% Inv.requests s' := by
  intro v
  steps h from I.requests v
  case stand i _ =>
    have := I.last i
    grind
  case vote h =>
    have := I.requests _ h.2.2.1
    grind
  all_goals grind

theorem ownVote : clause% Inv.ownVote s' := by
  intro v
  steps h from I.ownVote v <;> grind

theorem acks : clause% Inv.acks s' := by
  intro j a
  have := I.committed a
  steps h from I.acks j a <;> grind

theorem committed : clause% Inv.committed s' := by
  intro p
  steps h from I.committed p <;> grind

theorem written : clause% Inv.written s' := by
  intro p
  steps h from I.written p
  case becomeLeader =>
    rintro (w | rfl) pos
    · exact (I.written p w pos).imp fun _ => .imp_left .inl
    · exact ⟨_, .inr rfl, rfl⟩
  case write i _ _ h =>
    rintro (w | rfl) pos
    · exact I.written p w pos
    · exact (I.led i h.role).elim fun _ e => ⟨_, e, rfl⟩

theorem electionSafety : clause% Inv.electionSafety s' := by
  intro a b
  steps h from I.electionSafety a b
  case becomeLeader h =>
    have := I.noRival h a
    have := I.noRival h b
    grind

/-- Only `becomeLeader` adds a winner. -/
theorem newElected {r} : s'.elected r → s.elected r ∨ ∃ i, s.MayWin i ∧ r = s.request i ∧
    s'.acks = s.acks := by
  cases h
  case becomeLeader i h => exact .imp_right (⟨i, h, ·, rfl⟩)
  all_goals exact .inl

theorem won : clause% Inv.won s' := by
  intro r e
  have g := h.grows I
  have old : ⟨r.from, r⟩ ∈ s.votes ∧ Quorum (s.tree.voters r.last) (⟨·, r⟩ ∈ s.votes) := by
    obtain e | ⟨i, h, rfl, -⟩ := newElected I h e
    · exact I.won r e
    · exact ⟨(I.candidate i h.role).1, h.quorum⟩
  rw [g.tree.voters (q := r.last) (I.requests _ old.1).1]
  exact ⟨g.votes old.1, old.2.mono fun _ => g.votes⟩

theorem candidate : clause% Inv.candidate s' := by
  intro j
  have := I.rejoining j
  dsimp only [request]
  steps h from I.candidate j
  case stand i h =>
    have := fun e : s.elected ⟨s.currentTerm i + 1, i, s.last i⟩ => I.left e (I.won _ e).1 h
    grind
  case write h =>
    have := h.role
    grind
  all_goals grind

theorem led : clause% Inv.led s' := by
  intro j
  have := I.rejoining j
  steps h from I.led j
  case becomeLeader i _ =>
    intro leads
    by_cases same : j = i
    · exact same ▸ ⟨_, .inr rfl⟩
    · exact (I.led j (by grind)).imp fun _ => .inl
  all_goals grind

theorem leaderTerm : clause% Inv.leaderTerm s' := by
  intro j
  have := I.rejoining j
  steps h from I.leaderTerm j <;> grind

theorem leaderTip : clause% Inv.leaderTip s' := by
  intro j p
  have := I.rejoining j
  steps h from I.leaderTip j p
  case becomeLeader h =>
    have := I.winnerFirst h p
    have := I.notLed h j
    have := I.led j
    grind
  case write h =>
    have := I.oneLeader h.role j
    grind
  all_goals grind

theorem rejoining : clause% Inv.rejoining s' := by
  intro j
  steps h from I.rejoining j
  case becomeLeader h =>
    have := h.role
    grind
  all_goals grind

theorem standsOnce : clause% Inv.standsOnce s' := by
  intro v
  have := I.rejoining v.for.from
  steps h from I.standsOnce v
  case vote h =>
    have := I.standsOnce _ h.2.2.1
    grind
  case write h =>
    have := h.role
    grind
  all_goals grind

theorem begins : clause% Inv.begins s' := by
  intro r q
  steps h from I.begins r q
  case becomeLeader i h =>
    have := I.noRival h r
    have := I.winnerFirst h q
    have := I.tree.refl (I.last i).1
    grind [has_write]
  case write i _ _ h =>
    have := I.begins r (s.last i)
    have := I.last i
    have := I.leaderTerm i h.role
    grind [has_write]

theorem committedDown : clause% Inv.committedDown s' := by
  intro c p
  have old := @(h.grows I).tree.old c p
  have := I.committed c
  steps h from I.committedDown c p <;> grind

theorem guardCommitted : clause% Inv.guardCommitted s' := by
  intro q
  steps h from I.guardCommitted q
  case becomeLeader i h =>
    have := I.guardCommitted _ (I.last i).1
    have := h.noOp
    dsimp only [Tree.write]
    grind
  case write i _ _ h =>
    have := I.guardCommitted _ (I.last i).1
    have := h.config
    dsimp only [Tree.write]
    grind
  all_goals grind

theorem ackKept : clause% Inv.ackKept s' := by
  intro j a
  have := (h.grows I).dropped (p := a)
  have := (I.last j).2
  steps h from I.ackKept j a
  case rejoin b _ _ h =>
    have := (I.barrierAcks b h.1 · · a)
    have := I.kept b.at
    grind
  case replaceLog all =>
    have := all a
    clear all
    grind
  case ack all =>
    have := all a
    clear all
    grind
  all_goals grind

/-- A server that has elected a later leader acknowledges no further dropped position. -/
theorem stillLeft {j r p} (e : s.elected r) (voted : ⟨j, r⟩ ∈ s.votes) (lt : p.term < r.term)
    (dropped : Dropped s.elected p) : s'.acks j p → s.acks j p := by
  have := I.left e voted
  have := I.kept p
  steps h from @id (s.acks j p) <;> grind

/-- When a position is first dropped, the voters of the new leader are the blocking quorum. -/
theorem blocked : clause% Inv.blocked s' := by
  intro p ⟨r, e, lt, lacks⟩
  have g := h.grows I
  by_cases dropped : Dropped s.elected p
  · obtain ⟨r, e, lt, lacks, left⟩ := I.blocked p dropped
    refine ⟨r, g.elected e, lt, lacks, ?_⟩
    rw [g.tree.voters (I.elected e).1]
    exact left.mono fun j ⟨a, b⟩ => ⟨g.votes a, mt (stillLeft I h e a lt dropped) b⟩
  · refine ⟨r, e, lt, lacks, ?_⟩
    obtain e | ⟨i, wins, rfl, acks⟩ := newElected I h e
    · exact (dropped ⟨r, e, lt, lacks⟩).elim
    · rw [acks, g.tree.voters (I.last i).1]
      exact wins.quorum.mono fun j voted => ⟨g.votes voted, fun ack =>
        (I.upToDate _ voted p ack lt).elim lacks (·.elim dropped (I.winnerFresh wins))⟩

theorem kept : clause% Inv.kept s' := by
  intro p
  steps h from I.kept p
  case becomeLeader h =>
    rintro c ⟨r, e | rfl, drops⟩
    · exact I.kept p c ⟨r, e, drops⟩
    · exact I.winnerFresh h ⟨p, c, drops⟩
  case commit h =>
    rintro (c | ⟨-, _, _⟩) ⟨r, e, drops⟩
    · exact I.kept p c ⟨r, e, drops⟩
    · exact I.quorumKept h ⟨r, e, by order⟩

theorem voteTerm : clause% Inv.voteTerm s' := by
  intro v
  have := (h.grows I).stale (r := v.for)
  steps h from I.voteTerm v
  case rejoin h =>
    have := I.oldVote h v
    grind
  all_goals grind

theorem voteNow : clause% Inv.voteNow s' := by
  intro v
  have := (h.grows I).stale (r := v.for)
  have := I.voteTerm v
  steps h from I.voteNow v
  case rejoin i b _ _ h =>
    have := I.oldVote h v
    by_cases is : v.from = i ∧ b.at.term = v.for.term
    · exact fun _ _ => .inr (.inr ⟨b.at, h.2.2.2.2.1, is.2, .inr ⟨is.1, rfl⟩⟩)
    · grind
  case loseDisk =>
    have := I.requests v
    have := @I.tree.sign v.for.last
    grind
  all_goals grind

/-- A step adds at most one vote, which obeys the voting rule. -/
theorem newVote {v} : v ∈ s'.votes → v ∈ s.votes ∨ (∀ w ∈ s'.votes, w ∈ s.votes ∨ w = v) ∧
    s.isRejoining v.from = false ∧ s.last v.from ≼ v.for.last ∧
    (s.currentTerm v.from < v.for.term ∨ s.MayVote v.from v.for) := by
  cases h
  case stand | vote =>
    dsimp only
    grind
  all_goals exact .inl

/-- A forgotten vote is stale, or its term has a commit that the new request lacks. -/
theorem oneVote : clause% Inv.oneVote s' := by
  have g := h.grows I
  have half (v) (hv : v ∈ s'.votes) (w) (hw : w ∈ s.votes) (voter : v.from = w.from)
    (term : v.for.term = w.for.term) :
      v.for = w.for ∨ Stale s.committed v.for ∨ Stale s.committed w.for := by
    obtain old | ⟨-, active, le, lt | may⟩ := newVote I h hv
    · exact I.oneVote v old w hw voter term
    · have := I.voteTerm w hw
      grind
    · obtain stale | same | ⟨p, c, _, ack⟩ := I.voteNow w hw (by grind)
      · exact .inr (.inr stale)
      · exact I.oneVote ⟨v.for.from, v.for⟩ may.2.2.1 ⟨w.for.from, w.for⟩ (I.ownVote w hw)
          (by grind) term
      · have := I.ackKept _ p ack
        have := I.kept p c
        have := I.requests _ may.2.2.1
        grind
  intro v hv w hw voter term
  refine Or.imp_right (.imp g.stale g.stale) ?_
  obtain old | ⟨only, -⟩ := newVote I h hw
  · exact half v hv w old voter term
  · obtain old | rfl := only v hv
    · exact (half w hw v old voter.symm term.symm).imp .symm .symm
    · exact .inl rfl

theorem upToDate : clause% Inv.upToDate s' := by
  intro v voted a
  refine fun ack lt => Or.imp_right (.imp (h.grows I).dropped (h.grows I).stale) ?_
  revert voted ack
  steps h from (I.upToDate v · a · lt)
  case stand | vote =>
    have := I.ackKept v.from a
    grind
  case ack =>
    have := I.voteTerm v
    grind
  case rejoin h =>
    have := I.oldVote h v
    grind

/-- A server keeps a committed entry, so it never votes for a request without it. -/
theorem stillRefuses {r} (j) (refuses : s.Refuses r j) : s'.Refuses r j := by
  obtain ⟨no, p, c, ack, lacks⟩ := refuses
  refine ⟨fun voted => ?_, p, (h.grows I).committed c, (h.grows I).acks ack, lacks⟩
  obtain ⟨-, active, le, -⟩ := (newVote I h voted).resolve_left no
  have := I.ackKept j p ack
  have := I.kept p c
  grind

/-- When a commit makes a request stale, the acknowledging quorum is the one that refuses it. -/
theorem refused : clause% Inv.refused s' := by
  intro r
  by_cases stale : Stale s.committed r
  · have g := (h.grows I).tree
    obtain ⟨q, w, ahead, rest⟩ := I.refused r stale
    refine fun _ => ⟨q, g.written w, ahead, rest.imp_left ?_⟩
    rw [g.guard w, g.voters w]
    exact .imp_right (·.mono (stillRefuses I h))
  cases h
  case commit i k h =>
    rintro ⟨p, c | ⟨-, term, index⟩, lt, lacks⟩
    · exact (stale ⟨p, c, lt, lacks⟩).elim
    have last := I.leaderLatest h.role h.written (Int.le_refl _)
    have own := I.leaderTerm i h.role
    have lacks : ¬ ⟨s.currentTerm i, k⟩ ≼ r.last := by order
    refine ⟨s.last i, (I.last i).1, by order,
      .inl ⟨I.reachesGuard stale (I.last i).1 (by omega), ?_⟩⟩
    refine h.quorum.mono fun j ack =>
      ⟨fun voted => ?_, _, .inr ⟨h.written, rfl, Int.le_refl _⟩, ack, lacks⟩
    exact (I.upToDate _ voted _ ack (by order)).elim lacks (·.elim (I.quorumKept h) stale)
  all_goals exact (stale · |>.elim)

theorem barrierStarted : clause% Inv.barrierStarted s' := by
  intro b
  steps h from I.barrierStarted b
  case noteBarrier i c h =>
    have : s.last i = ⟨c.at.term, c.at.index - 1⟩ := by
      have := I.leaderTerm i h.1
      apply Pos.ext <;> grind
    have := I.last i
    grind
  all_goals grind

theorem barrierAcks : clause% Inv.barrierAcks s' := by
  intro b member rejoins start a ack
  refine Or.imp_left (h.grows I).dropped ?_
  revert member rejoins start ack
  have := (I.barrierStarted b · |>.1)
  steps h from (I.barrierAcks b · · · a)
  case noteBarrier h =>
    have := fun ack => I.nextLatest h.1 (I.acks b.for a ack)
    grind
  all_goals grind

theorem barrierVotes : clause% Inv.barrierVotes s' := by
  intro b member rejoins start v voted own
  refine Or.imp_left (h.grows I).dropped ?_
  revert member rejoins start voted
  have := (I.barrierStarted b · |>.1)
  steps h from (I.barrierVotes b · · · v · own)
  case noteBarrier h =>
    have := fun voted => I.nextLatest h.1 (I.requests v voted).1
    grind
  all_goals grind

/-- All clauses together. -/
theorem inv : s'.Inv where
  tree := tree I h
  last := last I h
  requests := requests I h
  ownVote := ownVote I h
  acks := acks I h
  committed := committed I h
  written := written I h
  electionSafety := electionSafety I h
  won := won I h
  candidate := candidate I h
  led := led I h
  leaderTerm := leaderTerm I h
  leaderTip := leaderTip I h
  rejoining := rejoining I h
  standsOnce := standsOnce I h
  begins := begins I h
  committedDown := committedDown I h
  guardCommitted := guardCommitted I h
  ackKept := ackKept I h
  blocked := blocked I h
  kept := kept I h
  voteTerm := voteTerm I h
  voteNow := voteNow I h
  oneVote := oneVote I h
  upToDate := upToDate I h
  refused := refused I h
  barrierStarted := barrierStarted I h
  barrierAcks := barrierAcks I h
  barrierVotes := barrierVotes I h
