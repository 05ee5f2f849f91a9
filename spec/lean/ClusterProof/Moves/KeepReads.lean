import ClusterProof.Moves.Refinement
/-!
# Each move preserves the invariant on rounds and leases

There is one theorem for each field of `ReadInv`, which `Invariant.lean` explains. `I` is the
invariant before the move `h`.
-/
namespace Tla.Cluster.Reads
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] {w w' : World} (I : Inv w) (h : Move w w')
include I h

theorem grows : Grows w.toPositions w'.toPositions := h.grows I.toLogInv

/-- A leader never returns to its term, and forgets nothing within it. -/
theorem stillLeads {t j} (led : Led w.elected t j) : w'.LeadsIn j t →
    w.LeadsIn j t ∧ w'.earlier j = w.earlier j ∧
    w.clock j ≤ w'.clock j ∧ w.round j ≤ w'.round j ∧
    (w.releasedTerm j = t → w'.releasedTerm j = t) := by
  have := I.pos.rejoining j
  unfold LeadsIn
  moves h from show w.LeadsIn j t → w.LeadsIn j t ∧ w.earlier j = w.earlier j ∧
    w.clock j ≤ w.clock j ∧ w.round j ≤ w.round j ∧ (w.releasedTerm j = t → w.releasedTerm j = t) by
      simp
  case becomeLeader =>
    have := I.pos.notLed may j
    grind
  all_goals grind

/-- An expired promise never becomes live again. -/
theorem wasLive {x} (member : x ∈ w.responses) (live : w'.Live x) : w.Live x := by
  have leads := stillLeads I h (I.responses x member).1 live.1
  have : (x.term ∈ w.released → x.term ∈ w'.released) ∧
      w.earlier x.from + w.clock x.from ≤ w'.earlier x.from + w'.clock x.from := by
    clear leads live
    moves h from And.intro (@id (x.term ∈ w.released))
      (Int.le_refl (w.earlier x.from + w.clock x.from)) <;> grind
  grind

/-- Only `confirm` adds a response, in the sender's current term. -/
theorem newResponse {x} : x ∈ w'.responses → x ∈ w.responses ∨ w'.toPositions = w.toPositions ∧
    (1 ≤ x.term ∧ w.currentTerm x.from = x.term ∧ w.isRejoining x.from = false) ∧
    x.seen = w.earlier x.to + w.clock x.to ∧
    ∃ c ∈ w.confirms, c.term = x.term ∧ c.from = x.to ∧ c.round = x.round ∧ c.stamp = x.stamp ∧
    x.promise ≤ c.promise := by
  unhygienic cases h
  case confirm =>
    refine fun member => (mem_add.1 member).imp_right ?_
    clear member
    rintro rfl
    have := I.pos.led_pos (I.confirms c may.1).1
    have := I.pos.rejoining i
    exact ⟨rfl, by grind, rfl, c, may.1, rfl, rfl, rfl, rfl, may.2.2.1⟩
  all_goals exact .inl

theorem clocks : clause% ReadInv.clocks w' := by
  intro j
  moves h from I.clocks j <;> grind

theorem confirms : clause% ReadInv.confirms w' := by
  intro x member
  have old : Led w.elected x.term x.from ∧ 0 ≤ x.promise ∧
      (w.LeadsIn x.from x.term → x.round ≤ w.round x.from ∧ x.stamp ≤ w.clock x.from) := by
    revert member
    moves h from I.confirms x
    have := I.pos.led c.from
    grind
  have := stillLeads I h old.1
  exact ⟨(grows I h).led old.1, by grind⟩

theorem responses : clause% ReadInv.responses w' := by
  intro x member
  have old : Led w.elected x.term x.to ∧
      (w.LeadsIn x.to x.term → x.round ≤ w.round x.to ∧ w.earlier x.to + x.stamp ≤ x.seen) := by
    obtain old | ⟨-, -, _, c, asked, _⟩ := newResponse I h member
    · exact I.responses x old
    · have := I.confirms c asked
      grind
  have := stillLeads I h old.1
  exact ⟨(grows I h).led old.1, by grind⟩

theorem released : clause% ReadInv.released w' := by
  intro t
  by_cases old : t ∈ w.released
  · obtain ⟨j, led, _⟩ := I.released t old
    have := stillLeads I h led
    exact fun _ => ⟨j, (grows I h).led led, by grind⟩
  unhygienic cases h
  case release =>
    intro member
    obtain rfl := (mem_add.1 member).resolve_left old
    exact ⟨i, I.pos.led i may, fun _ => except_same⟩
  all_goals exact (old · |>.elim)

theorem admits : clause% ReadInv.admits w' := by
  intro x member
  obtain ⟨a, c, j, led, _⟩ : x ∈ w'.barriers ∧ w.committed x.at ∧
      ∃ j, Led w.elected x.at.term j ∧ (w.LeadsIn j x.at.term → x.until ≤ w.clock j) := by
    revert member
    moves h from I.admits x
    case noteBarrier => exact fun member => (I.admits x member).imp_left .inl
    case admitServer =>
      have := I.pos.led i
      grind
  have := stillLeads I h led
  exact ⟨a, (grows I h).committed c, j, (grows I h).led led, by grind⟩

theorem heardRound : clause% ReadInv.heardRound w' := by
  intro x y
  moves h from I.heardRound x y
  case confirm => exact fun a b => (I.heardRound x y a b).imp fun _ => .imp_left .inl
  all_goals
    simp only [except_apply]
    split <;> grind

theorem heardUntil : clause% ReadInv.heardUntil w' := by
  intro x y
  moves h from I.heardUntil x y
  case confirm => exact fun a b => (I.heardUntil x y a b).imp fun _ => .imp_left .inl
  all_goals
    simp only [except_apply]
    split <;> grind

theorem rounds : clause% ReadInv.rounds w' := by
  intro x member behind
  obtain ⟨pos, S, deposers, none⟩ : 0 < x.number ∧ ∃ S, Deposers w.toPositions x.term S ∧
      ∀ m ∈ w.responses, m.to = x.leader → m.term = x.term → x.number ≤ m.round → ¬ S m.from := by
    revert member
    moves h from (I.rounds x · behind)
    refine fun member => (mem_add.1 member).elim (I.rounds x · behind) ?_
    rintro rfl
    have := I.clocks i
    have := I.pos.led_pos (I.pos.led i may.1)
    obtain ⟨S, deposers⟩ := I.pos.deposers (may.2 behind) (by omega)
    refine ⟨by dsimp only; omega, S, deposers,
      fun m sent (to : _ = i) term (_ : w.round i + 1 ≤ _) => ?_⟩
    subst to
    have := (I.responses m sent).2 ⟨may.1, term.symm⟩
    omega
  refine ⟨pos, S, (grows I h).deposers I.pos deposers, fun m sent to term le => ?_⟩
  obtain old | ⟨-, ⟨a, b, -⟩, -⟩ := newResponse I h sent
  · exact none m old to term le
  · exact (I.pos.deposersLeft deposers · (term ▸ a) (term ▸ b))

theorem asked : clause% ReadInv.asked w' := by
  intro x member
  have more (y) : y ∈ w.confirms → y ∈ w'.confirms := by
    clear member
    moves h from @id (y ∈ w.confirms)
    exact .inl
  obtain old | ⟨-, -, -, c, asked, term, -, _⟩ := newResponse I h member
  · exact (I.asked x old).imp fun _ => .imp_left (more _)
  · exact ⟨c, more c asked, term, by omega⟩

theorem covers : clause% ReadInv.covers w' := by
  intro x y noted member rejoins start own
  obtain old | ⟨same, ⟨-, -, active⟩, -⟩ := newResponse I h member
  case inr =>
    rw [same, ← own, active] at rejoins
    cases rejoins
  refine And.imp_right ((grows I h).dropped ∘ ·) ?_
  clear member
  revert noted rejoins start
  have := (I.pos.barrierStarted x · |>.1)
  moves h from (I.covers x y · old · · own)
  case noteBarrier =>
    obtain ⟨c, asked, _⟩ := I.asked y old
    obtain ⟨_, e⟩ := (I.responses y old).1
    have := I.pos.nextDropped may.1 e
    have := waits c asked
    have := (I.confirms c asked).1
    have := I.pos.led_once (j := c.from) (I.pos.led i may.1)
    clear waits
    grind
  all_goals grind

/-- A lost disk forgets its promise, but the admission has waited until that expired. -/
theorem promiseKept : clause% ReadInv.promiseKept w' := by
  intro x member live latest
  by_cases old : x ∈ w.responses
  · have was := wasLive I h old live
    have top := mt (grows I h).deposed latest
    clear live latest member
    have := I.clocks x.from
    moves h from I.promiseKept x old was top
    case rejoin =>
      obtain ⟨noted, c, j, led, _⟩ := I.admits b more
      have own := (I.responses x old).1
      have := I.covers b x noted old
      have := I.pos.kept _ c
      have := I.pos.belowTop top (by have := I.pos.led_pos own; omega) (I.pos.committed _ c)
      have := I.pos.led_once (j := j) own
      grind
    all_goals grind
  · have running := live.2.2.1
    clear live latest
    unhygienic cases h
    case confirm =>
      obtain rfl := (mem_add.1 member).resolve_left old
      dsimp only at *
      grind
    all_goals exact (old member).elim

theorem noLaterVote : clause% ReadInv.noLaterVote w' := by
  intro x member live latest y voted
  refine Or.imp_right (grows I h).stale ?_
  obtain old | ⟨same, _, -⟩ := newResponse I h member
  · have was := wasLive I h old live
    have top := mt (grows I h).deposed latest
    clear live latest member
    revert voted
    have := I.clocks x.from
    have := I.promiseKept x old was top
    moves h from I.noLaterVote x old was top y <;> grind
  · rw [same] at voted
    have := I.pos.voteTerm _ voted
    grind

/-- When a leader is first deposed, `noLaterVote` shows that no voter has a live promise. -/
theorem noDeposer : clause% ReadInv.noDeposer w' := by
  intro t pos deposed
  by_cases before : Deposed w.elected t
  · obtain ⟨S, deposers, none⟩ := I.noDeposer t pos before
    refine ⟨S, (grows I h).deposers I.pos deposers, fun m sent term live => ?_⟩
    obtain old | ⟨-, ⟨-, b, -⟩, -⟩ := newResponse I h sent
    · exact none m old term (wasLive I h old live)
    · exact (I.pos.deposersLeft deposers · pos (term ▸ b))
  have J := (h.refines I.pos).1
  obtain ⟨S, deposers⟩ := J.deposers deposed (by omega)
  refine ⟨S, deposers, ?_⟩
  rintro m sent rfl live member
  obtain ⟨r, e, lt, -, -, voted⟩ := deposers
  obtain ⟨responses, votes⟩ : w'.responses = w.responses ∧ w'.votes = w.votes := by
    clear J sent live e voted
    cases h
    case becomeLeader => exact ⟨rfl, rfl⟩
    all_goals exact (before deposed).elim
  rw [responses] at sent
  exact (I.noLaterVote m sent (wasLive I h sent live) before r (votes ▸ voted _ member)).elim
    (by omega) (J.electedFresh e ∘ (grows I h).stale)

/-- All clauses together. -/
theorem inv : ReadInv w' where
  clocks := clocks I h
  confirms := confirms I h
  responses := responses I h
  released := released I h
  admits := admits I h
  heardRound := heardRound I h
  heardUntil := heardUntil I h
  rounds := rounds I h
  asked := asked I h
  covers := covers I h
  promiseKept := promiseKept I h
  noLaterVote := noLaterVote I h
  noDeposer := noDeposer I h
