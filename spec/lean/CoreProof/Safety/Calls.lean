import CoreProof.Safety.Handlers
import CoreProof.Safety.Ready
/-! # A restart establishes a node's invariant, and each public call preserves it -/
namespace Java
open Jdk Tla
variable [Setup] {w : World} {me : Str} {h : Heap} {disk : DurableState} {delivered : Int}

theorem RaftNode_electionDue.safe {E Q self} (post : ∀ result, Q result h) :
    Safe (RaftNode_electionDue self) E Q h := by
  execute <;> exact post _

/-- A lambda in `RaftNode` reads the field `raft` before it calls the handler. -/
theorem Handles.lambda {dataIndex handler} (handles : Handles w me dataIndex (handler ())) :
    Handles w me dataIndex (get_RaftNode_raft >>= handler) := handles

/-- The call rejects its input and leaves the node settled, or returns a correct output. -/
abbrev Call.Correct (w me disk delivered h) (call : Call) :=
  Safe call.run (Settled w me disk delivered) (Returns w me disk delivered call.dataIndex) h

namespace Settled
variable (settled : Settled w me disk delivered h) (inv : w.Inv)
include settled inv

theorem restart (config : Config) :
    Safe (Java.restart { config with id := me, voters := Setup.initial } disk) (fun _ => True)
      (fun _ h => w.Can (idOf me) (Settled · me disk disk.base h)) {} := by
  obtain ⟨log, -, -, -, now, hardState, stored, -⟩ := settled
  have reaches : Reaches w me (max h.Log.snapshot.index h.Log.snapshot.index)
      disk.hardState.currentTerm disk.hardState.votedFor "Follower"
      ((default : Store _).cells default) ((default : Store _).cells default) log 0 [] :=
    hardState ▸ (now.reaches inv).stepDown (by omega) nofun
  rw [← stored.1] at reaches stored
  clear now hardState
  simp only [show (default : List Nat) = [] from rfl]
  execute <;> try exact Option.some_ne_none _
  all_goals
    try (rename some (Snapshot.mk ..) = some _ => same; cases same)
    rename disk.snapshot = _ => snapshot
    rw [snapshot] at reaches stored
    rename ∀ log last, Stores log _ _ → _ => loaded
    have rep := loaded log _ stored.2 stored.2.snapshot.voters stored.2.len.symm
    have base := stored.base.symm
    first
      | exact rep
      | exact reaches.2.imp fun _ now =>
          ⟨log, rep, ⟨rfl, rfl, base, by simp⟩, rfl, now, rfl, stored, Int.le_of_eq base⟩

set_option hygiene false in
/-- Executes a call, and closes the paths that reject the input or just return `after`'s result. -/
macro "execute_call" : tactic => `(tactic| (
  have ⟨log, rep, formed, saved, now, hardState, stored, covered⟩ := settled
  have := rep.bounds
  have := settled.handedOut
  unfold Call.Correct
  execute <;> try first
    | with_reducible assumption
    | (show Settled ..; exact settled)))

/-! ## Calls that return a `Ready` -/

theorem timers {call : Call}
    (kind : call = .tick ∨ call = .sendHeartbeats ∨ call = .startElection) :
    call.Correct w me disk delivered h := by
  rcases kind with rfl | rfl | rfl <;> execute_call
  all_goals first
    | with_reducible exact Handles.startElection
    | rename_i returns
      refine returns stored covered formed (.nothing saved) ?_ hardState (if_pos rfl).symm
      leader_steps
      exact now.reaches inv

theorem propose {value} : (Call.propose value).Correct w me disk delivered h := by
  execute_call
  exact .lambda .propose

theorem append {value} : (Call.append value).Correct w me disk delivered h := by
  execute_call
  exact .lambda .propose

theorem changeVoters {sets} : (Call.changeVoters sets).Correct w me disk delivered h := by
  execute_call
  exact .lambda (.changeVoters ‹_›)

attribute [local simp] Message.isRequestVote Message.isRequestVoteResponse Message.isAppendEntries
  Message.isAppendEntriesResponse in
theorem receive {packet : Packet} (genuine : packet.Genuine w) :
    (Call.receive packet).Correct w me disk delivered h := by
  rcases packet with (m | m | m | m) | m
  · execute_call <;> exact .lambda (.handleRequestVote genuine)
  · execute_call <;> exact .lambda (.handleRequestVoteResponse genuine (Eq.trans ‹_› formed.2.1))
  · execute_call <;> exact .lambda (.handleAppendEntries genuine)
  · execute_call <;> exact .lambda (.handleAppendEntriesResponse genuine)
  · execute_call <;> exact .lambda (.install genuine)

/-! ## Calls that return a packet -/

theorem sendsNothing {dataIndex} : Returns w me disk delivered dataIndex (.send none) h :=
  ⟨trivial, inv.here ⟨settled, nofun, nofun⟩⟩

theorem sends {dataIndex packet} (inOrder : (Output.send (some packet)).InOrder delivered dataIndex)
    (genuine : packet.Genuine w) : Returns w me disk delivered dataIndex (.send (some packet)) h :=
  ⟨inOrder, inv.here ⟨settled, List.forall_mem_singleton.2 genuine, nofun⟩⟩

theorem sendEntries {peer prev last commit} :
    (Call.sendEntries peer prev last commit).Correct w me disk delivered h := by
  execute_call
  refine settled.sends inv trivial ⟨log, now.leaderLog inv ‹_› ?_, Segment.shift ‹_›, ?_⟩
  all_goals dsimp only; omega

theorem sendSnapshot {peer index} {call : Call}
    (kind : call = .snapshotFor peer index ∨ call = .sendSnapshot peer index) :
    call.Correct w me disk delivered h := by
  rcases kind with rfl | rfl <;> execute_call
  all_goals first
    | exact settled.sendsNothing inv
    | have snapshot := ‹_ → SnapshotOf log _› (by omega)
      refine settled.sends inv ⟨rfl, ?_⟩ ⟨log, now.leaderLog inv ‹_› ?_, snapshot⟩
      all_goals dsimp only; omega

/-! ## Other calls -/

theorem compact {index} : (Call.compact index).Correct w me disk delivered h := by
  execute_call
  rename_i snapshot _ _ compacted
  have snapshot := snapshot (by omega)
  have : 0 ≤ index ∧ index ≤ Len log := snapshot.index
  have covered : index ≤ delivered := by omega
  have := stored.base
  have := stored.2.bounds
  refine ⟨⟨rfl, covered⟩, inv.here ⟨?_, nofun, nofun⟩⟩
  refine ⟨log, compacted log snapshot (.inl rfl), formed, saved, ?_, hardState, ?_, covered⟩
  · exact now.imp fun _ => .imp_left (by dsimp only; omega)
  · refine ⟨rfl, snapshot, ?_, stored.2.segment.part (by dsimp only; omega)⟩
    dsimp only [Output.persist]
    rw [size_part] <;> omega

theorem stepDown : Call.stepDown.Correct w me disk delivered h := by
  execute_call
  obtain ⟨id, nodeId, handedOut, -⟩ := formed
  refine ⟨trivial, World.Can.imp (And.right (?_ : Reaches ..)) fun _ now =>
    ⟨⟨log, rep, ⟨id, nodeId, handedOut, by simp⟩, saved, now, hardState, stored, covered⟩,
      nofun, nofun⟩⟩
  exact (now.reaches inv).stepDown (by dsimp only; omega)

theorem addServer {larger : Config} (id : larger.id = me) :
    (Call.addServer larger).Correct w me disk delivered h := by
  execute_call
  all_goals
    apply sendsNothing (inv := inv)
    refine ⟨log, rep, ⟨id, id, formed.2.2⟩, saved, ?_, hardState, stored, covered⟩
  · -- A leader has no acknowledgement from the new server.
    refine now.imp fun _ ⟨le, knows, facts⟩ =>
      ⟨le, knows, facts.votes, fun leads x => ?_, facts.outbox⟩
    simp only [cells_set, if_true, put]
    split
    · simp [matchOf]
    · exact facts.acks leads x
  · exact now

theorem call {network} {call : Call} (sent : ∀ packet ∈ network, Packet.Genuine w packet)
    (allowed : call.allowed network me) : call.Correct w me disk delivered h := by
  cases call with
  | tick | sendHeartbeats | startElection => exact settled.timers inv (by simp)
  | propose => exact settled.propose inv
  | append => exact settled.append inv
  | changeVoters => exact settled.changeVoters inv
  | receive => exact settled.receive inv (sent _ (by simpa [Call.allowed] using allowed))
  | sendEntries => exact settled.sendEntries inv
  | snapshotFor => exact settled.sendSnapshot inv (.inl rfl)
  | sendSnapshot => exact settled.sendSnapshot inv (.inr rfl)
  | compact => exact settled.compact inv
  | stepDown => exact settled.stepDown inv
  | addServer => exact settled.addServer inv (of_decide_eq_true allowed)
