import Proof.Configurations
import ClusterProof.Actions.Simulation
/-!
# The printed quorums and configurations

The quorums that the core and `Guard` compute from a log are those of its position in the tree.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w : World} {σ σ' : State} {i j : ServerId} {l : Log} {s : Positions}
  {a b : Configuration}

/-- What the proof needs of the ASSUMEs. -/
class Assumed : Prop where
  voters : ∀ config, config = Initial ∨ config ∈ Configurations → config ≠ .of [] ∧ .of [] ∉ config
  noValue : ∀ config ∈ Configurations, ¬ (.of config ∈ Value ∨ .of config = NoOp)
  majority : ∀ n, 1 ≤ n → n ≤ Cardinality Server → n < 2 * ElectionQuorum n

theorem noConfig [Assumed] {v} (h : v ∈ Value ∨ v = NoOp) : ¬ IsConfig v :=
  fun ⟨config, member, is⟩ => Assumed.noValue config member (is ▸ h)

theorem close_self [Assumed] (known : a = Initial ∨ a ∈ Configurations) : Close a a := by
  intro _ _ ⟨x, qx, inX⟩ ⟨y, qy, inY⟩
  exact (OfMembership.quorums_meet (Assumed.voters a known).1 qx qy).imp fun j =>
    .imp (inX j) (inY j)

theorem close_of_overlap (h : RaftMembership!Overlap a b) : Close a b := by
  refine fun _ _ ⟨x, qx, _⟩ ⟨y, qy, _⟩ => Classical.byContradiction fun _ => ?_
  exact h x (by simp [RaftMembership!Sides]) ⟨qx, OfMembership.quorum_mono qy (by grind)⟩

def IsLastConfig (l : Log) (k : Int) : Prop :=
  (k = 0 ∨ 1 ≤ k ∧ k ≤ Len l ∧ IsConfig (l k).value) ∧
  ∀ j, 1 ≤ j → j ≤ Len l → IsConfig (l j).value → j ≤ k

theorem core_lastConfig (l : Log) : IsLastConfig l (RaftMembership!LastConfig l) :=
  OfMembership.lastConfig_spec l

theorem guard_lastConfig (l : Log) : IsLastConfig l (Guard!LastConfig l (Len l)) := by
  generalize is : Guard!LastConfig l (Len l) = p
  have := choose_greatest (k := 0) (Len l) is (by simp [Guard!ConfigIndexes, len_nonneg]) (by simp)
    (by simp)
  simp only [Guard!ConfigIndexes, Set.mem_union, Set.mem_filter, Set.mem_of, List.mem_singleton,
    mem_domain] at this
  exact ⟨this.1.1.imp_right and_assoc.1, fun q pos le is => this.2 q ⟨.inr ⟨⟨pos, le⟩, is⟩, le⟩⟩

theorem IsLastConfig.known {k} (h : IsLastConfig l k) : ∃ config,
    (if k = 0 then ValueId.of Initial else (l k).value) = .of config ∧
    (config = Initial ∨ config ∈ Configurations) := by
  split
  · exact ⟨_, rfl, .inl rfl⟩
  · obtain ⟨-, -, config, member, is⟩ := h.1.resolve_left ‹_›
    exact ⟨config, is.symm, .inr member⟩

/-- The core's last configuration is that of the tree. -/
theorem Inv.config (I : Inv w) (i) :
    RaftMembership!LastConfig (w.log i) = (w.tree.change (w.last i)).index ∧
    RaftMembership!Config (w.log i) = w.tree.voters (w.last i) :=
  (I.path i).config I.pos.tree (core_lastConfig _).1 (core_lastConfig _).2

theorem Inv.quorum (I : Inv w) {S}
    (h : RaftMembership!IsQuorum (RaftMembership!Config (w.log i)) S) :
    Quorum (w.tree.voters (w.last i)) (· ∈ S) := (I.config i).2 ▸ ⟨S, h, fun _ => id⟩

/-- `Guard` counts by `ElectionQuorum`, which is assumed to be a majority. -/
theorem Inv.guardQuorum [Assumed] (I : Inv w) {S} (h : Guard!IsQuorumFor w.toState i S) :
    Quorum (w.tree.voters (w.last i)) (· ∈ S) := by
  have last := guard_lastConfig (w.log i)
  rw [← ((I.path i).config I.pos.tree last.1 last.2).2]
  refine ⟨S, fun voters member => ?_, fun _ => id⟩
  have enough := h voters member
  obtain ⟨config, is, known⟩ := last.known
  rw [is] at member
  obtain ⟨j, voter⟩ := Set.exists_mem (a := voters) fun empty =>
    (Assumed.voters config known).2 (empty ▸ member)
  have : 0 < Finite.list.countP (· ∈ voters) :=
    List.countP_pos_iff.2 ⟨j, Finite.complete j, by simpa using voter⟩
  have := Assumed.majority (Cardinality voters) (by unfold Cardinality; omega)
    (cardinality_mono (by simp))
  omega

/-- `LeaderCommit` keeps the commit index, or raises it to a backed entry of this term. -/
theorem Inv.leaderCommit (I : Inv w) {t M c} (is : RaftMembership!LeaderCommit σ i t l M = c)
    (same : σ.commitIndex i = w.commitIndex i ∧ t = w.currentTerm i ∧ l = w.log i)
    (acked : ∀ j, 0 < M j → Acked w.tree w.acks j (w.currentTerm i) (M j)) :
    c = w.commitIndex i ∨
      (w.commitIndex i < c ∧ c ≤ (w.last i).index ∧ (w.log i c).term = w.currentTerm i) ∧
      w.Backed i c := by
  obtain ⟨same, rfl, rfl⟩ := same
  unfold RaftMembership!LeaderCommit at is
  dsimp only at is
  split at is
  next => exact .inl (is.symm.trans same)
  next some =>
    obtain ⟨_, member⟩ := Set.exists_mem some
    have committable :=
      (choose_greatest (Len (w.log i)) is member (by simp +contextual) (by simp)).1
    clear is member some
    simp only [Set.mem_filter, Set.mem_range, AsRecord] at committable
    have := I.bounds i
    refine .inr ⟨by omega, (I.quorum committable.2.2).mono fun j holds => ?_⟩
    simp at holds
    exact holds.imp_right fun h => (acked j (by omega)).mono h.2

/-- The leader takes the commit index that its core computes. -/
theorem Simulates.advanceCommit {f t M}
    (_ : σ'.commitIndex = EXCEPT f i (RaftMembership!LeaderCommit σ i t l M))
    (may : w.role i = "Leader" ∧
      σ.commitIndex i = w.commitIndex i ∧ t = w.currentTerm i ∧ l = w.log i)
    (acked : ∀ j, M j = w.matchIndex i j ∨ Acked w.tree w.acks j (w.currentTerm i) (M j))
    (rest : Simulates σ σ' { w with
      matchIndex := EXCEPT w.matchIndex i M
      commitIndex := EXCEPT w.commitIndex i (RaftMembership!LeaderCommit σ i t l M) }) :
    Simulates σ σ' w := by
  refine .inv fun I => ?_
  have acked (j) : 0 < M j → Acked w.tree w.acks j (w.currentTerm i) (M j) :=
    (acked j).elim (· ▸ I.matched i j may.1) fun h _ => h
  have commit := I.leaderCommit rfl may.2 acked
  have := I.bounds i
  have := commit.imp_right (·.1)
  exact .step (.advanceCommit i M _ ⟨may.1, by omega⟩ acked (commit.imp_right (·.2))) rest
