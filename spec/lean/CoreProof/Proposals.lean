import Trusted.Core.Claim
import CoreProof.Safety.Frames
/-!
# A proposal appends its value once

This holds in any state. Each `keepsLog` lemma shows, without the node's invariant, that a method
neither changes the log nor rejects the proposal.
-/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap} {self : Unit}

local elab "execute_proposal" : tactic => Execute.run [`keepsLog, `safe] []

theorem Log_termAt.keepsLog {Q index} (post : ∀ term, Q term h) :
    Safe (Log_termAt self index) E Q h := by
  execute_proposal <;> exact post _

theorem Log_slice.keepsLog {Q first last} (post : ∀ entries, Q entries h) :
    Safe (Log_slice self first last) E Q h := by
  execute_proposal <;> exact post _

theorem Raft_advanceCommitIndex.keepsLog {Q leader}
    (post : ∀ raft, Q () { h with Raft := raft }) :
    Safe (Raft_advanceCommitIndex self leader) E Q h := by
  execute_proposal
  repeat' skip_loop <;> execute_proposal
  all_goals first | exact post _ | rfl | exact ⟨rfl, trivial⟩

theorem Raft_sendMissingEntries.keepsLog {Q leader}
    (post : ∀ raft, Q () { h with Raft := raft }) :
    Safe (Raft_sendMissingEntries self leader) E Q h := by
  execute_proposal
  refine wp_each_writing (fun raft => { h with Raft := raft }) (fun _ => True)
    ⟨_, rfl, trivial⟩ (fun _ _ _ _ _ => ?_) fun _ _ _ => ?_
  · execute_proposal <;> exact ⟨_, rfl, trivial⟩
  · execute_proposal
    exact post _

theorem RaftNode_ready.keepsLog {Q action hardState installed}
    (post : ∀ r raft node, Q r { h with Raft := raft, RaftNode := node }) :
    Safe (RaftNode_ready self action hardState installed) E Q h := by
  execute_proposal <;> exact post _ _ _

theorem appendsOnce : AppendsOnce := by
  intro value call kind h h'
  have appends : Safe call.run (· = h)
      (fun _ h' => h'.Log.entries = h.Log.entries ++ [⟨h.Raft.currentTerm, value, none⟩]) h := by
    obtain rfl | rfl : call = .propose value ∨ call = .append value := by simpa using kind
    all_goals execute_proposal <;> rfl
  exact ⟨fun _ => appends.returned, appends.failed⟩
