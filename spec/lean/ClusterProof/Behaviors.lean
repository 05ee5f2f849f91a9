import ClusterProof.Actions.Elections
import ClusterProof.Actions.Leaders
import ClusterProof.Actions.Followers
import ClusterProof.Actions.Disks
import ClusterProof.Actions.Leases
import ClusterProof.Actions.Clients
/-!
# The invariant holds in every behavior

By induction: it holds initially, each step is a sequence of moves, and each move preserves it.
-/
namespace Tla.Cluster
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ σ' : State} {β : Nat → State}

/-- The invariant holds initially, with empty histories. -/
theorem init (h : Cluster!Init σ) : ∃ w : World, Inv w ∧ w.toState = σ := by
  refine ⟨{ σ with
    last := fun _ => ⟨0, 0⟩
    tree := .init
    elected := fun _ => False
    acks := fun _ _ => False
    committed := (· = ⟨0, 0⟩) }, ?_, rfl⟩
  open_action h
  have path : Path .init ⟨0, 0⟩ .empty := ⟨rfl, rfl, by grind⟩
  have done : Done .init (· = ⟨0, 0⟩) 0 ⟨0, 0⟩ := ⟨_, rfl, Int.le_refl _, rfl, rfl⟩
  have knows : Knows .init (· = ⟨0, 0⟩) 0 ⟨0, 0⟩ 0 :=
    ⟨Int.le_refl _, _, ⟨rfl, rfl⟩, Int.le_refl _, done⟩
  have chosen : IsChosen .init (· = ⟨0, 0⟩) .empty := ⟨_, _, path, done⟩
  primed
  constructor <;> constructor
  case pos =>
    constructor
    case tree => exact Tree.init_ok (close_self (.inl rfl))
    case refused =>
      rintro r ⟨_, rfl, -, lacks⟩
      exact ⟨_, rfl, lacks, .inr rfl⟩
    all_goals simp +contextual [Tree.init, Dropped]
  case written => simp [Tree.init]
  all_goals simp [path, knows, chosen, Led, Deposed]

open Action in
/-- Each action of `Next` is a sequence of moves. -/
theorem next (I : Inv w) (step : Cluster!Next w.toState σ') : Simulates w.toState σ' w := by
  simp only [Cluster!Next, AsRecord, Set.mem_range, mem_naturals, mem_domain] at step
  paths
  all_goals with_reducible first
    | exact stand I ‹_›
    | exact vote I ‹_› ‹_›
    | exact countVote I ‹_› ‹_›
    | exact appendVoters I ‹_› ‹_›
    | exact appendWrite I ‹_› ‹_›
    | exact stepDown I ‹_›
    | exact sendEntries I ‹_› ‹_› ‹_› ‹_›
    | exact countEntries I ‹_› ‹_›
    | exact apply I ‹_›
    | exact follow I ‹_› ‹_›
    | exact respond I ‹_› ‹_› ‹_›
    | exact rejoin I ‹_› ‹_› ‹_›
    | exact save I ‹_› ‹_›
    | exact compact I ‹_›
    | exact crash I ‹_›
    | exact loseDisk I ‹_› ‹_›
    | exact noteBarrier I ‹_›
    | exact admitServer I ‹_› ‹_›
    | exact passTime I ‹_› ‹_› ‹_›
    | exact ask I ‹_› ‹_›
    | exact confirm I ‹_› ‹_›
    | exact confirmed I ‹_› ‹_›
    | exact beginRound I ‹_›
    | exact release I ‹_›
    | exact readByRound I ‹_› ‹_› ‹_›
    | exact readByLease I ‹_› ‹_› ‹_›
    | exact invokeWrite I ‹_› ‹_› ‹_›
    | exact invokeRead I ‹_› ‹_›
    | exact refuseWrite I ‹_› ‹_›
    | exact answerWrite I ‹_› ‹_›
    | exact answerRead I ‹_› ‹_› ‹_›

/-- So is each step of a behavior, including stuttering. -/
theorem succ (spec : Cluster!Spec β) {τ} (I : Inv w) (now : w.toState = β τ) :
    StepFacts (β τ) (β (τ + 1)) ∧ ∃ w', Reach w w' ∧ w'.toState = β (τ + 1) := by
  rcases spec.2 τ with step | same
  · rw [← now] at step ⊢
    exact (next I step).run I
  · have : β (τ + 1) = β τ := by
      flatten
      apply State.ext <;> with_reducible assumption
    rw [this]
    exact ⟨.stutter, w, .refl I, now⟩

theorem reachable (spec : Cluster!Spec β) : ∀ τ, ∃ w : World, Inv w ∧ w.toState = β τ
  | 0 => init spec.1
  | τ + 1 =>
    let ⟨_, I, now⟩ := reachable spec τ
    (succ spec I now).2.imp fun _ => .imp_left (·.inv)

/-- A consequence of the invariant holds in every state. -/
theorem always (spec : Cluster!Spec β) {P : State → Prop} (h : ∀ {w : World}, Inv w → P w.toState)
    (τ) : P (β τ) :=
  let ⟨_, I, is⟩ := reachable spec τ
  is ▸ h I

/-- No move depends on `compacted`, so it has its own induction. -/
theorem compactsApplied (spec : Cluster!Spec β) (τ) : CompactsApplied (β τ) := by
  induction τ with
  | zero =>
    have start := spec.1
    open_action start
    intro j
    auto
  | succ τ before =>
    obtain ⟨_, I, now⟩ := reachable spec τ
    exact fun j => (succ spec I now).1.compaction.keeps j (before j)
