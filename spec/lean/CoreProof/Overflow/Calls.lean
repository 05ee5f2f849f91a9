import CoreProof.Overflow.Follower
import CoreProof.Overflow.Leader
import CoreProof.Overflow.Timer
/-! # No public call and no restart overflows -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit}

/-! ## Building a `Ready` -/

def Ready.InRange (r : Ready) : Prop := ∀ change, r.log = some change → Within% change.from (2 ^ 61)

theorem HardState_new.bounded {Q term vote} (post : ∀ hardState, Q hardState h) :
    Bounded (HardState_new term vote) Q h := by
  check_bounds

theorem Raft_takeMessages.bounded {Q} (post : ∀ sent rest, Q sent { h with Raft.outbox := rest }) :
    Bounded (Raft_takeMessages self) Q h := by
  execute_bounded <;> exact post _ _

theorem RaftNode_ready.bounded {Q action hardState installed} (_ : NodeWithin% h)
    (post : ∀ (r : Ready) h', r.InRange → Q r h') :
    Bounded (RaftNode_ready self action hardState installed) Q h := by
  check_bounds <;> rintro _ ⟨⟩ <;> arithmetic

theorem Journal_add.bounded {Q last leads} {r : Ready} (inRange : r.InRange)
    (post : ∀ h', Q () h') : Bounded (Journal_add self r last leads) Q h := by
  check_bounds <;> have := inRange _ ‹_› <;> omega

theorem RaftNode_after.bounded {Q action handler} (_ : LogWithin% h (2 ^ 32))
    (handles : Bounded handler (fun _ h' => NodeWithin% h') h) (post : ∀ r h', Q r h') :
    Bounded (RaftNode_after self action handler) Q h := by
  check_bounds
  refine handles.mono fun _ _ _ => ?_
  check_bounds

/-! ## The claim -/

attribute [local simp] Message.isRequestVote Message.isRequestVoteResponse Message.isAppendEntries
  Message.isAppendEntriesResponse in
theorem call_bounded (call : Call) (state : h.inRange) (input : call.inRange) :
    Bounded call.run (fun _ _ => True) h := by
  simp only [Heap.inRange, Bool.and_assoc, Bool.and_eq_true, decide_eq_true_eq] at state
  obtain ⟨⟨-, -, _, _, -⟩, config, (few : Voters.Few _), small, numbers⟩ := state
  unfold Small Short at numbers
  have : AllNextInRange (h.mapsProgress.cells h.Raft.role.asLeader.progress) h.Raft.peers := by
    intro peer mem progress found
    have ⟨_, _, _⟩ := small peer (List.mem_append_left _ mem) progress found
    omega
  cases call with
  | receive packet =>
    rcases packet with (m | m | m | m) | m
    all_goals
      simp only [Call.inRange, decide_eq_true_eq] at input
      try unfold Small at input
      try unfold Short at input
      check_bounds
    all_goals first
      | dsimp only [Message.asAppendEntries, Message.asAppendEntriesResponse]
        omega
      | rename contains _ m.from = true => listed
        exact small m.from (List.mem_append_right _ (by simpa [contains] using listed))
  | changeVoters sets =>
    have : Voters.Few ⟨sets⟩ := (of_decide_eq_true input : ∀ set ∈ sets, Short set)
    check_bounds <;> simp [*]
  | addServer larger =>
    have : larger.servers.length < 2 ^ 30 := (of_decide_eq_true input).2.1
    have := List.length_erase_le (l := larger.servers) (a := larger.id)
    check_bounds
  | _ => check_bounds <;> simp [*]

theorem DurableState_new.bounded {Q hardState snapshot} {log : List Entry} (_ : log.length < 2 ^ 30)
    (post : Q ⟨hardState, snapshot, log⟩ h) :
    Bounded (DurableState_new hardState snapshot log) Q h := by
  check_bounds <;> skip_loop <;> check_bounds

theorem restart_bounded {config} {disk : DurableState} (inRange : disk.inRange) :
    Bounded (restart config disk) (fun _ _ => True) h := by
  obtain ⟨low, ⟨-, high⟩, (_ : _ < _)⟩ := of_decide_eq_true inRange
  check_bounds <;> unfold DurableState.base at low high <;> grind

theorem noOverflow : NoOverflow :=
  ⟨fun call _ _ state input ran => (call_bounded call state input).failed ran,
    fun _ _ _ inRange ran => (restart_bounded inRange).failed ran⟩
