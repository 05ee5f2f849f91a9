import Printed.Spec
import Proof.Operators
/-! # Quorums and configurations in `RaftMembership.tla`. The cluster's proof uses these, too. -/
namespace Tla.OfMembership
variable [Constants] {servers : Set ServerId}

theorem quorum_mono {config more} (quorum : RaftMembership!IsQuorum config servers)
    (sub : ∀ j ∈ servers, j ∈ more) : RaftMembership!IsQuorum config more := fun voters member => by
  have := quorum voters member
  have := cardinality_mono (a := servers ∩ voters) (b := more ∩ voters) (by grind)
  omega

/-- Two quorums have majorities of the same set of voters. -/
theorem quorums_meet {config a b} (nonempty : ¬ config = .of [])
    (quorumA : RaftMembership!IsQuorum config a) (quorumB : RaftMembership!IsQuorum config b) :
    ∃ j, j ∈ a ∧ j ∈ b := by
  obtain ⟨voters, member⟩ := Set.exists_mem nonempty
  have := quorumA voters member
  have := quorumB voters member
  have ⟨j, inA, inB⟩ := majorities_meet (a := a ∩ voters) (b := b ∩ voters) (c := voters)
    (by simp) (by simp) (by omega)
  exact ⟨j, inA.1, inB.1⟩

/-- `LastConfig` is the index of the last membership entry, or 0. -/
theorem lastConfig_spec (l : Seq LogEntry) : let p := RaftMembership!LastConfig l
    (p = 0 ∨ (1 ≤ p ∧ p ≤ Len l ∧ InConfigurations (l p).value)) ∧
    ∀ q, 1 ≤ q → q ≤ Len l → InConfigurations (l q).value → q ≤ p := by
  generalize is : RaftMembership!LastConfig l = p
  have := len_nonneg l
  have := choose_greatest (k := 0) (Len l) is (by simp)
    (by simp +contextual [or_imp, this]) (by simp)
  simp only [Set.mem_union, Set.mem_filter, Set.mem_of, List.mem_singleton, mem_domain] at this
  exact ⟨by simpa only [and_assoc] using this.1, fun q pos le is => this.2 q (.inr ⟨⟨pos, le⟩, is⟩)⟩
