import CoreProof.Overflow.Log
import CoreProof.Overflow.Voters
/-! # Becoming leader and replicating entries does not overflow -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit} {leader : Leader}

/-- The peer's `nextIndex` is in range. Backtracking may triple the bound on indexes. -/
def NextInRange (map : Str → Option Progress) (peer : Str) : Prop :=
  ∀ progress, map peer = some progress → Within% progress.nextIndex (3 * 2 ^ 60)

def AllNextInRange (map : Str → Option Progress) (peers : List Str) : Prop :=
  ∀ peer ∈ peers, NextInRange map peer

/-! ## Sending -/

theorem AppendEntries_new.bounded {Q term leader peer prev prevTerm entries commit}
    (post : Q ⟨term, leader, peer, prev, prevTerm, entries, commit⟩ h) :
    Bounded (AppendEntries_new term leader peer prev prevTerm entries commit) Q h := by
  check_bounds
  skip_loop <;> check_bounds

theorem Raft_sendAppendEntries.bounded {Q peer}
    (_ : LogWithin% h (2 ^ 32) ∧ Within% h.Raft.config.maxEntries (2 ^ 31))
    (inRange : NextInRange (h.mapsProgress.cells leader.progress) peer)
    (post : ∀ outbox, Q () { h with Raft.outbox := outbox }) :
    Bounded (Raft_sendAppendEntries self leader peer) Q h := by
  check_bounds
  all_goals
    unfold NextInRange at inRange
    clear post
    grind

theorem Raft_sendMissingEntries.bounded {Q}
    (_ : LogWithin% h (2 ^ 32) ∧ Within% h.Raft.config.maxEntries (2 ^ 31))
    (inRange : AllNextInRange (h.mapsProgress.cells leader.progress) h.Raft.peers)
    (post : ∀ outbox, Q () { h with Raft.outbox := outbox }) :
    Bounded (Raft_sendMissingEntries self leader) Q h := by
  check_bounds
  refine wp_each_writing (fun outbox => { h with Raft.outbox := outbox }) (fun _ => True)
    ⟨_, rfl, trivial⟩ (fun peer mem _ _ _ => ?_) fun _ _ _ => by check_bounds
  have := inRange peer mem
  check_bounds
  exact ⟨_, rfl, trivial⟩

/-! ## Responses -/

theorem Raft_advanceCommitIndex.bounded {Q}
    (_ : LogWithin% h (2 ^ 32) ∧ h.Raft.commitIndex ≤ 2 ^ 61) (_ : h.Log.configuration.voters.Few)
    (post : ∀ commit : Int, commit ≤ 2 ^ 61 → Q () { h with Raft.commitIndex := commit }) :
    Bounded (Raft_advanceCommitIndex self leader) Q h := by
  check_bounds <;> first
    | (show h.Raft.commitIndex ≤ _; omega)
    | (intro voter; check_bounds)

theorem InputChecks_checkAcknowledgement.bounded {Q m} (_ : LogWithin% h (2 ^ 32)) (post : Q () h) :
    Bounded (InputChecks_checkAcknowledgement self m) Q h := by
  check_bounds

theorem Progress_refusedAt.bounded {Q index last} {before : Progress}
    (_ : Within% before.matchIndex (2 ^ 60) ∧ Within% before.nextIndex (2 ^ 60) ∧
      Within% index (2 ^ 60) ∧ 0 ≤ last ∧ last ≤ 2 ^ 61)
    (post : ∀ after : Progress, Within% after.nextIndex (3 * 2 ^ 60) → Q after h) :
    Bounded (Progress_refusedAt before index last) Q h := by
  check_bounds

theorem Raft_handleAppendEntriesResponse.bounded {Q} {m : AppendEntriesResponse}
    (_ : NodeWithin% h ∧ Within% h.Raft.config.maxEntries (2 ^ 31) ∧ Within% m.matchIndex (2 ^ 60))
    (few : h.Log.configuration.voters.Few)
    (small : ∀ progress ∈ h.mapsProgress.cells h.Raft.role.asLeader.progress m.from,
      Small progress.matchIndex ∧ Small progress.nextIndex)
    (post : ∀ h' : Heap, NodeWithin% h' → Q () h') :
    Bounded (Raft_handleAppendEntriesResponse self m) Q h := by
  unfold Small at small
  check_bounds <;> have := small _ ‹_›
  all_goals first
    | simp only [NextInRange, cells_set, put, if_true]
      rintro _ ⟨⟩
      arithmetic
    | omega

/-! ## Elections -/

theorem Leader_of.bounded {Q peers last} (_ : Within% last (2 ^ 61))
    (post : ∀ (maps : Store (Str → Option Progress)) ref, AllNextInRange (maps.cells ref) peers →
      Q ⟨ref⟩ { h with mapsProgress := maps }) :
    Bounded (Leader_of peers last) Q h := by
  check_bounds
  refine wp_each_writing (fun maps => { h with mapsProgress := maps })
    (fun maps => AllNextInRange (maps.cells h.mapsProgress.next) peers)
    ⟨_, rfl, by simp [AllNextInRange, NextInRange]⟩
    (fun _ _ _ _ inRange => ?_) fun _ _ _ => by check_bounds
  check_bounds
  refine ⟨_, rfl, fun peer mem progress => ?_⟩
  simp only [cells_set, if_true, put]
  split
  · rintro ⟨⟩
    arithmetic
  · exact inRange peer mem progress

theorem Raft_becomeLeader.bounded {Q}
    (_ : NodeWithin% h ∧ h.Log.entries.length ≤ 2 ^ 30 ∧ Within% h.Raft.config.maxEntries (2 ^ 31))
    (few : h.Log.configuration.voters.Few) (post : ∀ h' : Heap, NodeWithin% h' → Q () h') :
    Bounded (Raft_becomeLeader self) Q h := by
  check_bounds <;> simp [*]

theorem Raft_startElection.bounded {Q}
    (_ : NodeWithin% h ∧ h.Log.entries.length ≤ 2 ^ 30 ∧
      Within% h.Raft.config.maxEntries (2 ^ 31) ∧ Within% h.Raft.currentTerm (2 ^ 60))
    (few : h.Log.configuration.voters.Few) (post : ∀ h' : Heap, NodeWithin% h' → Q () h') :
    Bounded (Raft_startElection self) Q h := by
  check_bounds
  refine wp_each_writing
    (fun outbox => { h with
      Raft.currentTerm := h.Raft.currentTerm + 1, Raft.votedFor := h.Raft.config.id
      Raft.heardInTime := true, Raft.outbox := outbox })
    (fun _ => True) ⟨_, rfl, trivial⟩ (fun _ _ _ _ _ => ?_) fun _ _ _ => by check_bounds
  check_bounds
  exact ⟨_, rfl, trivial⟩
