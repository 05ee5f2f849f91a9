import Printed.Types
import Trusted.Linearizable
/-! # What clients see of a behavior of `Cluster.tla`: no stamps, indexes or server state -/
namespace Tla
variable [Constants]

def IsInvoked (σ : State) : Invocation ValueId → Prop
  | ⟨id, some command⟩ => { id, value := command } ∈ σ.writes
  | ⟨id, none⟩ => id ∈ σ.reads

/-- A state machine skips membership entries and no-ops. -/
def commands (entries : Seq LogEntry) : List ValueId :=
  (entries.list.map (·.value)).filter fun value => ¬ (InConfigurations value ∨ value = NoOp)

def responseOf (a : AnswerRec) : Response ValueId :=
  ⟨a.id, if a.outcome = "REFUSED" then none else some (commands a.result)⟩

/-- An event counts from the first state that records it, even if a later state forgets it. -/
def clientHistory (β : Nat → State) : ClientHistory ValueId where
  invoked now x := ∃ t ≤ now, IsInvoked (β t) x
  responded now r := ∃ t ≤ now, ∃ a ∈ (β t).answers, responseOf a = r
