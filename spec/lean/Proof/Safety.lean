import Proof.Orderly
import Proof.Simulation
import Proof.Tactics
/-! # From steps to behaviors, and from the invariant to the properties of `Raft.tla` -/
namespace Tla
open World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w : World} {σ σ' : State} {i : ServerId} {β : Nat → State}

/-- The whole invariant: some world with the invariant describes the state. -/
structure Describes (w : World) (σ : State) : Prop where
  inv : w.Inv
  knows : ∀ i, Knows w i (σ.node i)
  tidy : ∀ i, (σ.node i).Tidy
  genuine : ∀ m ∈ σ.messages, Genuine w m

/-- What is known of a step, in which only server `i` changes. -/
structure Advance (w w' : World) (σ σ' : State) (i : ServerId) : Prop where
  grows : w.Grows w'
  others : ∀ j, j ≠ i → σ'.node j = σ.node j
  orderly : Orderly (Raft!Restart σ σ' i) (σ.node i) (σ'.node i)

def World.initial : World where
  term _ := 0
  log _ := .empty
  stands _ := False
  leads _ := False
  ballot _ _ _ := False
  elected _ _ := False
  termLog _ := .empty
  acked _ _ _ := False

theorem Describes.initially (init : Raft!Init σ) : Describes .initial σ := by
  unfold_spec at init
  refine ⟨?_, fun i => ?_, by simp [Node.Tidy, init], by simp [init]⟩
  · constructor <;> simp [World.initial, Fits, Led, Has] <;> omega
  · constructor <;> simp [World.initial, init, Committed]

namespace Describes

theorem step (d : Describes w σ) (step : Steps σ σ') :
    ∃ w' i, Advance w w' σ σ' i ∧ Describes w' σ' := by
  obtain ⟨i, others, new, messages, action⟩ := step
  obtain ⟨w', moves, knows, genuine⟩ := action.reaches d.inv (d.knows i) d.genuine
  refine ⟨w', i, ⟨moves.grows, others, action.orderly⟩, moves.inv, fun j => ?_, fun j => ?_, ?_⟩
  · by_cases who : j = i
    · exact who ▸ knows
    · exact others j who ▸ (d.knows j).other d.inv moves who
  · by_cases who : j = i
    · exact who ▸ action.orderly.1 (d.tidy i)
    · exact others j who ▸ d.tidy j
  · rw [messages]
    rintro m (old | new)
    · exact (d.genuine m old).grows d.inv moves.grows
    · exact genuine m new

theorem known (d : Describes w σ) (m) (sent : m ∈ σ.messages) : HasKnownType m := by
  grind [HasKnownType, Genuine, d.genuine m sent]

theorem fits (d : Describes w σ) (i) : w.Fits (σ.log i) (σ.currentTerm i) := (d.knows i).fits d.inv

theorem elected (d : Describes w σ) (role : σ.role i = "Leader") : w.elected (σ.currentTerm i) i :=
  (d.knows i).elected d.inv role

theorem termLog (d : Describes w σ) (role : σ.role i = "Leader") :
    w.termLog (σ.currentTerm i) = σ.log i := (d.knows i).termLog d.inv role

theorem commitCert (d : Describes w σ) (i) :
    w.Committed (σ.currentTerm i) (σ.log i) (σ.commitIndex i) := (d.knows i).commitCert

/-- Each entry was once appended by the leader of its term. -/
theorem entry (d : Describes w σ) (fixed : ∀ value, ¬ IsConfig value) (i k) (pos : 1 ≤ k)
    (le : k ≤ Len (σ.log i)) : σ.log i k ∈ Raft!Entry := by
  have has : Has (σ.log i) _ k := ⟨pos, le, rfl⟩
  obtain ⟨led, -, agree⟩ := d.fits i has
  have value := (d.inv.values (agree.has has)).resolve_left (fixed _)
  rw [← agree.same k pos] at value
  have := d.inv.led_pos led
  exact ⟨(σ.log i k).term, by simp [Set.naturals]; omega, (σ.log i k).value, by simpa using value,
    rfl⟩

theorem typeOK (d : Describes w σ) (fixed : ∀ value, ¬ IsConfig value) : Raft!TypeOK σ := by
  have term (i) : 0 ≤ σ.currentTerm i :=
    Int.le_trans (d.inv.termNat i) (Int.le_of_eq (d.knows i).term)
  have commit (i) : 0 ≤ σ.commitIndex i := (d.knows i).commitNat
  have short (i) := (d.commitCert i).len
  have vote (i) : (∃ j, some j = σ.votedFor i) ∨ σ.votedFor i = none := by
    cases σ.votedFor i <;> simp
  have domain : DOMAIN σ.log = Server := rfl
  have tidy := d.tidy
  simp only [Node.Tidy, State.node] at tidy
  simp +contextual [Raft!TypeOK, Raft!IsLog, Raft!Follower, Raft!Candidate, Raft!Leader,
    Set.functions, Set.naturals, term, commit, short, vote, domain, tidy, d.entry fixed]
  exact fun _ _ => rfl

theorem oneLeaderPerTerm (d : Describes w σ) : Raft!OneLeaderPerTerm σ := by
  unfold_spec
  intro i j _ _ _
  have := d.elected (i := i)
  have := d.elected (i := j)
  have := @d.inv.electionSafety
  grind

theorem logMatching (d : Describes w σ) : Raft!LogMatching σ := by
  unfold_spec
  intro i j n pos _ same k first le
  exact (Fits.logMatching (d.fits i) (d.fits j) ⟨pos, by omega, same⟩ ⟨pos, by omega, rfl⟩).same
    k first le

theorem committedLogsAgree (d : Describes w σ) : Raft!CommittedLogsAgree σ := by
  unfold_spec
  intro i j k pos _
  exact (d.inv.committedAgree (d.commitCert i) ((d.commitCert j).shorter (k := k) (by omega))
    (by omega)).same k pos

end Describes

theorem Run.described (run : Run β) : ∀ τ, ∃ w, Describes w (β τ)
  | 0 => ⟨_, .initially run.init⟩
  | τ + 1 =>
    let ⟨_, d⟩ := run.described τ
    let ⟨w', _, _, d'⟩ := d.step (run.step τ d.known)
    ⟨w', d'⟩
