import Printed.Core
import CoreProof.Logic.Execute
/-!
# Methods whose decisions do not affect safety

These lemmas say only which fields a method changes, or that a constructor keeps its arguments.
They spare the callers' proofs the method's loops and branches.
-/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem HardState_new.safe {Q term vote} (post : Q ⟨term, vote⟩ h) :
    Safe (HardState_new term vote) E Q h := by
  execute <;> exact post

theorem AppendEntries_new.safe {Q term leader peer prev prevTerm entries commit}
    (post : 1 ≤ term → Q ⟨term, leader, peer, prev, prevTerm, entries, commit⟩ h) :
    Safe (AppendEntries_new term leader peer prev prevTerm entries commit) E Q h := by
  execute
  skip_loop <;> execute <;> first | exact post (by omega) | rfl

theorem DurableState_new.safe {Q hardState snapshot log} (post : Q ⟨hardState, snapshot, log⟩ h) :
    Safe (DurableState_new hardState snapshot log) E Q h := by
  execute <;> skip_loop <;> execute <;> first | exact post | exact ⟨rfl, trivial⟩

theorem Progress_refusedAt.safe {Q index last} {progress : Progress}
    (post : ∀ nextIndex, Q ⟨progress.matchIndex, nextIndex⟩ h) :
    Safe (Progress_refusedAt progress index last) E Q h := by
  execute <;> exact post _

theorem Reconfiguration_areKnown.safe {Q voters} (post : ∀ result sets, Q result { h with sets }) :
    Safe (Reconfiguration_areKnown voters self) E Q h := by
  execute
  repeat' skip_loop_over_sets <;> execute
  all_goals first | exact post _ _ | exact ⟨_, rfl, trivial⟩
