import Trusted.Core.Claim
import Proof.Simulation
import CoreProof.Shared.Logs
import CoreProof.Shared.Majorities
/-!
# Java's servers, entries and voters as values of the Raft proof

The Raft proof holds for any `Constants` and `Quorums`. This file supplies both.
-/
namespace Java
open Jdk Tla

/-- The servers that take part in a run, and the initial voters. -/
class Setup where
  names : List Str
  initial : Voters
  valid : initial.Valid

variable [Setup]

/-- A server is its position in `names`. One more ID stands for all servers that never run. -/
noncomputable instance : Constants where
  ServerId := Fin (Setup.names.length + 1)
  Other := Str × Option Voters
  value := .all fun v => ∃ text, v = .inr (text, none)
  noOp := .inr ([], none)
  Initial := .of []
  Configurations := .of []
  finite := ⟨List.finRange _, List.mem_finRange, List.nodup_finRange _⟩

def idOf (name : Str) : ServerId :=
  (⟨Setup.names.idxOf name, Nat.lt_succ_of_le List.idxOf_le_length⟩ : Fin _)

theorem idOf_inj {a b} (knownA : a ∈ Setup.names) (knownB : b ∈ Setup.names)
    (same : idOf a = idOf b) : a = b := by
  have same : Setup.names.idxOf a = Setup.names.idxOf b := congrArg Fin.val same
  rw [← List.getElem_idxOf (List.idxOf_lt_length_of_mem knownA),
    ← List.getElem_idxOf (List.idxOf_lt_length_of_mem knownB)]
  simp only [same]

/-- The voters of a membership entry. -/
def votersOf : ValueId → Option Voters
  | .inr (_, voters) => voters
  | .inl _ => none

theorem votersOf_plain {v : ValueId} (plain : v ∈ Value ∨ v = NoOp) : votersOf v = none := by
  rcases plain with ⟨_, rfl⟩ | rfl <;> rfl

noncomputable instance : Encoding where
  toSpec e := ⟨e.term, .inr (e.value, e.voters)⟩
  Encodable _ := True
  HasVoters v voters := votersOf v = some voters
  NoVoters v := votersOf v = none
  initial := .inr ([], some Setup.initial)
  term := rfl
  hasVoters _ := id
  noVoters := id

theorem toSpec_inj : ∀ {a b}, toSpec a = toSpec b → a = b := by
  rintro ⟨⟩ ⟨⟩ ⟨⟩
  rfl

noncomputable instance : Quorums where
  IsConfig v := ∃ voters, votersOf v = some voters ∧ voters.Valid
  initial := .inr ([], some Setup.initial)
  Quorum v servers :=
    ∃ voters p, votersOf v = some voters ∧ voters.Majority p ∧ ∀ x, p x → servers (idOf x)
  mono := fun ⟨voters, p, is, majority, all⟩ more =>
    ⟨voters, p, is, majority, fun x inP => more _ (all x inP)⟩
  meet := by
    rintro config known _ _ ⟨voters, p, is, majorityP, allP⟩ ⟨_, q, is', majorityQ, allQ⟩
    cases is.symm.trans is'
    have valid : voters.Valid := by
      rcases known with rfl | ⟨_, is', valid⟩
      · cases is
        exact Setup.valid
      · cases is.symm.trans is'
        exact valid
    obtain ⟨x, inP, inQ⟩ := valid.overlap p q majorityP majorityQ
    exact ⟨_, allP x inP, allQ x inQ⟩
  noValue := fun ⟨_, is, _⟩ plain => by cases is.symm.trans (votersOf_plain plain)
