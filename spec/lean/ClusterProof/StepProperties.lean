import ClusterProof.Behaviors
/-!
# The step properties of `ClusterProperties.tla`

Each theorem proves the formula `[][A]_v` that it is named after.
-/
namespace Tla.Cluster
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {β : Nat → State}

set_option hygiene false in
/-- Reduces `[][A]_v` to `A` on a step from `w` to `w'`, given `I`, `reach` and `facts`. -/
local macro "each_step" : tactic => `(tactic| (
  refine fun τ => .inl ?_
  obtain ⟨w, I, now⟩ := reachable spec τ
  obtain ⟨facts, w', reach, after⟩ := succ spec I now
  rw [← now, ← after] at facts ⊢
  clear now after))

theorem chosenOnlyGrows (spec : Cluster!Spec β) : ClusterProperties!ChosenOnlyGrows β := by
  each_step
  refine ⟨reach.longer, fun k member => ?_⟩
  obtain ⟨pos, le⟩ := mem_domain.1 member
  exact (reach.chosen k pos le).symm

theorem historyOnlyGrows (spec : Cluster!Spec β) : ClusterProperties!HistoryOnlyGrows β := by
  each_step
  have later := reach.later
  exact ⟨⟨fun x => (later.writes x).1, fun n => (later.reads n).1⟩, fun a => (later.answers a).1⟩

theorem idsIncrease (spec : Cluster!Spec β) : ClusterProperties!IdsIncrease β := by
  each_step
  refine ⟨reach.later.invoked, fun x member => ?_, fun n member => ?_⟩
  · exact or_and_left.2 ⟨(reach.later.writes x).2 member, facts.clients.writes x member⟩
  · exact or_and_left.2 ⟨(reach.later.reads n).2 member, facts.clients.reads n member⟩

theorem resultsAreApplied (spec : Cluster!Spec β) : ClusterProperties!ResultsAreApplied β := by
  each_step
  intro a member ⟨new, done⟩
  obtain ⟨named, applied⟩ := facts.clients.answers a member new done
  obtain ⟨i, server⟩ := Option.ne_none_iff_exists'.1 named
  exact ⟨i, mem_server, server, applied i server⟩

theorem recordsAreComplete (spec : Cluster!Spec β) : ClusterProperties!RecordsAreComplete β := by
  each_step
  refine ⟨⟨facts.records.leaders, facts.records.commits⟩, fun i _ beyond => ?_⟩
  have before : w.applied i ≤ Len w.chosen := (I.ordered i).2.2.1
  have after : w'.applied i ≤ Len w'.chosen := (reach.inv.ordered i).2.2.1
  replace beyond : Len w.chosen < w'.applied i := beyond
  obtain same | recorded := facts.records.applied
  · rw [show w'.chosen = w.chosen from same] at after
    omega
  · exact (recorded i).resolve_left (show w'.applied i ≠ w.applied i by omega)

/-- The old log ends in the leader's term, so it is a prefix of the new one. -/
theorem leaderAppendOnly (spec : Cluster!Spec β) : ClusterProperties!LeaderAppendOnly β := by
  each_step
  intro i _ ⟨led, leads⟩
  have old := reach.path (I.path i)
  have t := reach.inv.pos.tree
  have term := (I.pos.leaderTerm i led).trans (facts.sameTerms i led leads).symm
  have has := reach.inv.pos.leaderHas leads old.written term
  have := (reach.inv.path i).agree old t has (t.refl old.written)
  have := (reach.inv.path i).pos t has
  have := old.len
  unfold_spec
  grind
