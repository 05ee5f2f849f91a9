import ClusterProof.Actions.Tactics
/-!
# ReadIndex rounds and leases, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

theorem passTime {units n} (step : Cluster!PassTime w.toState σ' i units n) (_ : 0 ≤ units)
    (_ : 0 ≤ n) : Simulates w.toState σ' w := by
  open_action step
  move .passTime i (w.clock i + units) n (by auto)
  arrive

theorem ask {n stamp} (step : Cluster!Ask w.toState σ' i j n stamp) (_ : 0 ≤ n) :
    Simulates w.toState σ' w := by
  open_action step
  move .ask ⟨i, j, w.currentTerm i, w.round i, stamp, n⟩ (by auto)
  arrive

theorem confirm {c n} (step : Cluster!Confirm w.toState σ' i c n) (sent : c ∈ w.confirms) :
    Simulates w.toState σ' w := by
  have := (I.confirms c sent).2.1
  have := I.clocks i
  obtain ⟨promise, is⟩ : ∃ promise,
    (Guard!Response w.toState i c n (w.clock i)).promise = promise := ⟨_, rfl⟩
  open_action step is
  move .confirm i c promise (by auto)
  arrive

theorem confirmed {r : ResponseRec} (step : Cluster!Confirmed w.toState σ' r.to r)
    (sent : r ∈ w.responses) : Simulates w.toState σ' w := by
  open_action step
  move .confirmed r (σ'.heardRound r.to r.from) (σ'.heardUntil r.to r.from) sent (by auto) (by auto)
  arrive

theorem beginRound (step : Cluster!BeginRound w.toState σ' i) : Simulates w.toState σ' w := by
  open_action step
  have := I.latestHasAll (i := i)
  move .beginRound i (min (w.commitIndex i) (w.applied i)) (by auto)
  arrive

theorem release (step : Cluster!Release w.toState σ' i) : Simulates w.toState σ' w := by
  open_action step
  move .release i (by auto)
  arrive

/-- A stale round would need a response from a deposer. -/
theorem readByRound {n r} (step : Cluster!ReadByRound w.toState σ' n r) (known : n ∈ w.reads)
    (begun : r ∈ w.rounds) : Simulates w.toState σ' w := by
  open_action step
  -- The read index covers what was chosen when the round began.
  have fresh : ¬ r.index < r.chosen := fun behind => by
    obtain ⟨_, S, deposers, none⟩ := I.rounds r begun behind
    have leads : w.role r.leader = "Leader" := by auto
    rw [show r.term = w.currentTerm r.leader by omega] at deposers
    obtain ⟨j, _, _⟩ := I.pos.deposersMeet leads deposers <|
      (I.guardQuorum ‹Guard!IsQuorumFor ..›).mono
      (S' := fun j => j = r.leader ∨ w.heardTerm r.leader j = r.term ∧
        r.number ≤ w.heardRound r.leader j) (by auto)
    have := I.pos.led_pos (I.pos.led _ leads)
    have := I.heardRound r.leader j
    auto
  have ⟨_, _⟩ := I.roundsCover r begun
  move .setReadIndex n r.index ⟨known, by auto, by auto⟩
  arrive

/-- A deposed leader would need a promise from a deposer, which `DriftsAtMost` makes live. -/
theorem readByLease {n drift} (step : Cluster!ReadByLease w.toState σ' i n drift)
    (known : n ∈ w.reads) (_ : 0 ≤ drift) : Simulates w.toState σ' w := by
  open_action step
  have leads : w.role i = "Leader" := by auto
  have led := I.pos.led i leads
  have pos := I.pos.led_pos led
  -- No later leader exists, so this one has applied all that is chosen.
  have top : ¬ Deposed w.elected (w.currentTerm i) := fun deposed => by
    obtain ⟨S, deposers, none⟩ := I.noDeposer _ pos deposed
    have := I.clocks i
    obtain ⟨j, _, _⟩ := I.pos.deposersMeet leads deposers <|
      (I.guardQuorum ‹Guard!IsQuorumFor ..›).mono
      (S' := fun j => j = i ∨ w.heardTerm i j = w.currentTerm i ∧
        w.clock i + drift + 1 < w.heardUntil i j) (by auto)
    obtain ⟨r, sent, _⟩ := I.heardUntil i j (by omega) (by omega)
    have := I.responses r sent
    have := none r sent
    have := I.released (w.currentTerm i)
    have := fun j => I.pos.led_once (j := j) led
    auto
  move .setReadIndex n (w.applied i)
    ⟨known, I.coversAll (I.reads n known) (I.latestHasAll leads (by auto) top).1⟩
  arrive
