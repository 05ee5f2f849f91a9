import Printed.Types
import Proof.Operators
/-!
# Facts about a whole step

The step properties need these. They do not carry over to sequences of moves, so the tactic `arrive`
checks them directly for each action.
-/
namespace Tla.Cluster
variable [Constants] {σ σ' : State}

/-- A server that leads before and after the step stays in its term. -/
def SameTerms (σ σ' : State) : Prop :=
  ∀ j, σ.role j = "Leader" → σ'.role j = "Leader" → σ'.currentTerm j = σ.currentTerm j

/-- A new operation has the latest id, and a new result comes from a server that has applied it. -/
structure ClientStep (σ σ' : State) : Prop where
  writes : ∀ x ∈ σ'.writes, x ∈ σ.writes ∨ x.id = σ'.invoked
  reads : ∀ n ∈ σ'.reads, n ∈ σ.reads ∨ n = σ'.invoked
  answers : ∀ a ∈ σ'.answers, a ∉ σ.answers → a.outcome = "DONE" →
    a.server ≠ none ∧ ∀ i, a.server = some i → a.index ≤ σ.applied i

theorem ClientStep.unchanged (writes : σ'.writes = σ.writes) (reads : σ'.reads = σ.reads)
    (answers : σ'.answers = σ.answers) : ClientStep σ σ' := by
  constructor <;> simp +contextual [writes, reads, answers]

/-- Elections and commits are kept, and a server that extends `chosen` records a commit. -/
structure RecordStep (σ σ' : State) : Prop where
  leaders : ∀ x ∈ σ.leaders, x ∈ σ'.leaders
  commits : ∀ x ∈ σ.commits, x ∈ σ'.commits
  applied : σ'.chosen = σ.chosen ∨
    ∀ i, σ'.applied i = σ.applied i ∨ (σ.currentTerm i, σ'.applied i) ∈ σ'.commits

theorem RecordStep.unchanged (leaders : σ'.leaders = σ.leaders) (commits : σ'.commits = σ.commits)
    (chosen : σ'.chosen = σ.chosen) : RecordStep σ σ' := by
  constructor <;> simp [leaders, commits, chosen]

/-- No server has compacted an entry that it has not applied. -/
def CompactsApplied (σ : State) : Prop := ∀ j, σ.compacted j ≤ σ.applied j

/-- The step preserves `CompactsApplied`. -/
structure CompactStep (σ σ' : State) : Prop where
  keeps : ∀ j, σ.compacted j ≤ σ.applied j → σ'.compacted j ≤ σ'.applied j

theorem CompactStep.unchanged (compacted : σ'.compacted = σ.compacted)
    (applied : σ'.applied = σ.applied) : CompactStep σ σ' :=
  ⟨by simp [compacted, applied]⟩

structure StepFacts (σ σ' : State) : Prop where
  sameTerms : SameTerms σ σ'
  clients : ClientStep σ σ'
  records : RecordStep σ σ'
  compaction : CompactStep σ σ'

theorem StepFacts.stutter : StepFacts σ σ :=
  ⟨fun _ _ _ => rfl, .unchanged rfl rfl rfl, .unchanged rfl rfl rfl, .unchanged rfl rfl⟩
