import Printed.Core
import CoreProof.Logic.Collections
import CoreProof.Logic.Execute
/-! # `Role.java`: the names of the roles, and a leader's progress -/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap}

/-- The spec's name of a role. -/
def label : Role → String
  | .ofFollower _ => "Follower"
  | .ofCandidate _ => "Candidate"
  | .ofLeader _ => "Leader"

@[simp] theorem label_follower {x} : label (.ofFollower x) = "Follower" := rfl
@[simp] theorem label_candidate {x} : label (.ofCandidate x) = "Candidate" := rfl
@[simp] theorem label_leader {x} : label (.ofLeader x) = "Leader" := rfl
@[simp] theorem as_leader {x} : Role.asLeader (.ofLeader x) = x := rfl
@[simp] theorem as_candidate {x} : Role.asCandidate (.ofCandidate x) = x := rfl

@[simp] theorem is_leader {role : Role} : role.isLeader = decide (label role = "Leader") := by
  cases role <;> simp [Role.isLeader]

@[simp] theorem is_candidate {role : Role} :
    role.isCandidate = decide (label role = "Candidate") := by
  cases role <;> simp [Role.isCandidate]

def matchOf : Option Progress → Int
  | some progress => progress.matchIndex
  | none => 0

/-- A new leader has no acknowledgements. -/
theorem Leader_of.safe {Q peers last}
    (post : ∀ (maps : Store (Str → Option Progress)) ref, (∀ x, matchOf (maps.cells ref x) = 0) →
      Q ⟨ref⟩ { h with mapsProgress := maps }) :
    Safe (Leader_of peers last) E Q h := by
  execute
  refine wp_each_writing (fun maps => { h with mapsProgress := maps })
    (fun maps => ∀ x, matchOf (maps.cells h.mapsProgress.next x) = 0)
    ⟨_, rfl, by simp [matchOf]⟩ (fun _ _ _ _ zero => ?_) fun _ _ zero => ?_
  · execute
    refine ⟨_, rfl, fun x => ?_⟩
    simp only [cells_set, if_true, put]
    split
    · rfl
    · exact zero x
  · execute
    exact post _ _ zero
