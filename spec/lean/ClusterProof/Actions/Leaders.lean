import ClusterProof.Actions.Tactics
/-!
# Appending, sending and committing, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

/-- The applied commit index is the guard of the change. -/
theorem appendVoters {config} (step : Cluster!AppendVoters w.toState σ' i config)
    (known : config ∈ Configurations) : Simulates w.toState σ' w := by
  open_action step
  obtain ⟨k, _⟩ := ‹∃ k : Int, _›
  have := I.bounds i
  have committed :=
    I.appliedInTerm (k := w.commitIndex i) ((I.path i).entry k (by omega) (by omega)).1 (by auto)
  have ⟨_, voters⟩ := I.config i
  move .write i (.of config) _ _ _
    ⟨given, fun _ =>
      ⟨committed, rfl, by auto, voters ▸ close_of_overlap ‹RaftMembership!Overlap ..›,
      close_self (.inr known)⟩⟩
    (by auto) (.inl ⟨⟨config, known, rfl⟩, rfl, rfl⟩)
  via Simulates.advanceCommit ‹σ'.commitIndex = _› (by auto) (fun _ => .inl rfl)
  arrive

theorem appendWrite {x} (step : Cluster!AppendWrite w.toState σ' i x) (known : x ∈ w.writes) :
    Simulates w.toState σ' w := by
  open_action step
  have plain := noConfig (.inl (I.writes x known).2.2)
  have := (I.path i).len
  move .write i x.value ⟨0, 0⟩ _ _ ⟨given, (plain · |>.elim)⟩ (plain · |>.elim)
    (.inr ⟨x.id, known, given, rfl, rfl⟩)
  via Simulates.advanceCommit ‹σ'.commitIndex = _› (by auto) (fun _ => .inl rfl)
  arrive

theorem stepDown (step : Cluster!StepDown w.toState σ' i) : Simulates w.toState σ' w := by
  open_action step
  move .becomeFollower i 0 _ (.inl rfl) (I.zeroKnown i)
  arrive

theorem sendEntries {prev count commit snapshot}
    (step : Cluster!SendEntries w.toState σ' i j prev count commit snapshot)
    (_ : 0 ≤ prev) (_ : 0 ≤ count) (_ : 0 ≤ commit) : Simulates w.toState σ' w := by
  open_action step
  have := I.bounds i
  have := (I.applied i).reaches (k' := count) I.pos.tree
  move .offer ((Set.of [(w.currentTerm i, count)]).filter fun _ => snapshot) (by auto)
  via Simulates.send ‹σ'.messages = _› (I.slice (by auto))
  arrive

/-- The cases: a later term, a removed leader commits, an acknowledgement, an ignored response. -/
theorem countEntries (step : Cluster!CountEntries w.toState σ' m.to m)
    (sent : m ∈ Cluster!Arriving w.toState "AppendEntriesResponse") : Simulates w.toState σ' w := by
  open_action step sent
  have := (I.messages m given).ack given
  branch
  · move .becomeFollower m.to _ _ (.inl rfl) (I.commitKnown m.to (by auto))
    move .adoptTerm m.to m.term (by auto)
    arrive
  · generalize is : RaftMembership!LeaderCommit _ _ _ _ _ = c at *
    have := I.bounds m.to
    have commit := I.leaderCommit is ⟨rfl, rfl, rfl⟩ fun j => by
      have := I.matched m.to j
      auto
    obtain ⟨_, backed⟩ := commit.resolve_left (by omega)
    clear is commit
    refine .commit m.to c I backed (by auto) fun _ C commits knows => ?_
    move .becomeFollower m.to c C commits knows
    arrive
  · via Simulates.advanceCommit ‹σ'.commitIndex = _› (by auto) (by auto)
    arrive
  · arrive

/-- A leader commits by applying. A follower applies what is committed already. -/
theorem apply {k} (step : Cluster!Apply w.toState σ' i k) : Simulates w.toState σ' w := by
  open_action step
  have := I.bounds i
  by_cases leads : w.role i = "Leader"
  · refine .commit i k I ((I.backed i leads (by omega)).mono fun _ =>
      .imp_right (·.mono (by omega))) (by auto)
      fun _ C commits knows => ?_
    move .apply i k C commits knows (by auto)
    arrive
  · move .apply i k _ (.inl rfl) ((I.known i leads).mono (Int.le_refl _) (by omega)) (by auto)
    arrive
