import CoreProof.Protocol.Values
/-! # The voters that Java's `Log` caches are the Raft proof's last configuration -/
namespace Java
open Jdk Tla World
variable [Setup] {log : Log} {first term : Int} {voters : Voters} {w : World}

/-- The voters at the end of a server's log are the Raft proof's last configuration. -/
theorem InForce.config (inForce : InForce log first (Len log) voters) (inv : w.Inv)
    (fits : w.Fits log term) :
    voters.Valid ∧ ∃ origin, Last log (Len log) origin ∧ origin ≤ first ∧
      votersOf (configAt log origin) = some voters := by
  obtain ⟨origin, nonneg, before, _, is, plain⟩ := inForce
  change votersOf (configAt log origin) = some voters at is
  have later (i) (low : origin < i) (high) : ¬ IsConfig (log i).value :=
    fun ⟨_, is, _⟩ => by cases is.symm.trans (plain i low high)
  by_cases zero : origin = 0
  · refine ⟨?_, origin, ⟨nonneg, by omega, .inl zero, later⟩, before, is⟩
    subst zero
    cases is
    exact Setup.valid
  -- The entry comes from a leader's log, in which all voters are valid.
  have has : Has log _ origin := ⟨by omega, by omega, rfl⟩
  have value := inv.values ((Fits.agree fits has).has has)
  rw [← (Fits.agree fits has).same origin (by omega)] at value
  have entry : votersOf (log origin).value = some voters := by rwa [configAt, if_neg zero] at is
  have config := value.resolve_right fun plain => by cases entry.symm.trans (votersOf_plain plain)
  refine ⟨?_, origin, ⟨nonneg, by omega, .inr config, later⟩, before, is⟩
  obtain ⟨_, same, valid⟩ := config
  cases entry.symm.trans same
  exact valid

theorem InForce.decides {p servers} (inForce : InForce log first (Len log) voters) (inv : w.Inv)
    (fits : w.Fits log term) (majority : voters.Majority p) (all : ∀ x, p x → servers (idOf x)) :
    Decides log (Len log) servers :=
  let ⟨_, origin, last, _, is⟩ := inForce.config inv fits
  ⟨origin, last, _, _, is, majority, all⟩
