import CoreProof.Overflow.Log
/-! # Checking and handling a request does not overflow -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit} {m : AppendEntries}

theorem Raft_isUpToDate.bounded {Q m} (_ : LogWithin% h (2 ^ 32)) (post : ∀ result, Q result h) :
    Bounded (Raft_isUpToDate self m) Q h := by
  check_bounds

theorem InputChecks_checkLeader.bounded {Q term leader index entryTerm} (_ : LogWithin% h (2 ^ 32))
    (post : Q () h) : Bounded (InputChecks_checkLeader self term leader index entryTerm) Q h := by
  check_bounds

theorem InputChecks_checkAppendEntries.bounded {Q}
    (_ : LogWithin% h (2 ^ 32) ∧ h.Raft.commitIndex ≤ 2 ^ 61 ∧
      Within% m.prevLogIndex (2 ^ 60) ∧ m.entries.length < 2 ^ 30)
    (post : Q () h) : Bounded (InputChecks_checkAppendEntries self m) Q h := by
  check_bounds
  refine wp_loop (0 ≤ ·) (by decide) fun _ _ => ?_
  check_bounds

theorem Raft_storeMissing.bounded {Q}
    (_ : LogWithin% h (2 ^ 30) ∧ Within% h.Raft.logChangedFrom (2 ^ 61) ∧
      Within% m.prevLogIndex (2 ^ 60) ∧ m.entries.length < 2 ^ 30)
    (post : ∀ (entries : List Entry) config (first : Int),
      entries.length ≤ 2 ^ 31 ∧ Within% first (2 ^ 61) →
      Q () { h with
        Log.entries := entries, Log.configuration := config, Raft.logChangedFrom := first }) :
    Bounded (Raft_storeMissing self m) Q h := by
  check_bounds
  refine wp_loop (0 ≤ ·.2) (by decide) fun _ _ => ?_
  check_bounds
  · show h.Log.entries.length ≤ _ ∧ Within% h.Raft.logChangedFrom _
    omega
  · have := of_decide_eq_true ‹_›
    omega

theorem Raft_handleAppendEntries.bounded {Q}
    (_ : NodeWithin% h ∧ h.Log.entries.length ≤ 2 ^ 30 ∧
      Within% m.prevLogIndex (2 ^ 60) ∧ m.entries.length < 2 ^ 30)
    (post : ∀ h' : Heap, NodeWithin% h' → Q () h') :
    Bounded (Raft_handleAppendEntries self m) Q h := by
  check_bounds
