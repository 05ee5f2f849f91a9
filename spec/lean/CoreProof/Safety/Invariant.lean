import CoreProof.Protocol.Servers
import CoreProof.Shared.Log
/-! # A node's invariant between calls, and what a handler and a whole call must establish -/
namespace Java
open Jdk Tla

/-- The node knows its ID and what it has delivered. A candidate's two vote sets are not aliases. -/
def WellFormed (me : Str) (delivered : Int) (h : Heap) : Prop :=
  h.Raft.config.id = me ∧ h.RaftNode.config.id = me ∧ h.RaftNode.handedOut = delivered ∧
  (label h.Raft.role = "Candidate" →
    h.Raft.role.asCandidate.votesGranted ≠ h.Raft.role.asCandidate.votesRefused)

variable [Setup]

/-- Applies `Describes` or `Reaches` to the variables in a heap. -/
macro "OfHeap% " predicate:term:max w:term:max me:term:max h:term:max log:term:max : term =>
  `($predicate $w $me (max ($h).RaftNode.handedOut ($h).Log.snapshot.index)
    ($h).Raft.currentTerm ($h).Raft.votedFor (label ($h).Raft.role)
    (($h).sets.cells ($h).Raft.role.asCandidate.votesGranted)
    (($h).mapsProgress.cells ($h).Raft.role.asLeader.progress)
    $log ($h).Raft.commitIndex ($h).Raft.outbox)

/-! ## Handlers, which change the node but produce no `Ready` -/

/-- How a handler has changed the log and its snapshot. The last argument is `logChangedFrom`. -/
inductive Changed (delivered : Int) (dataIndex : Option Int) (log : Log) (s : Snapshot) :
    Log → Snapshot → Int → Prop where
  | nothing {first} : first = 0 → Changed delivered dataIndex log s log s first
  | suffix {log' first} : 0 < first ∧ Agree log log' (first - 1) →
    Changed delivered dataIndex log s log' s first
  | installed {log' s' first} : first = 0 → Len log' = s'.index →
    dataIndex = some s'.index → delivered < s'.index →
    Changed delivered dataIndex log s log' s' first

theorem Changed.append {delivered dataIndex log log' s entry}
    (spliced : Spliced log (Len log) [entry] log') :
    Changed delivered dataIndex log s log' s (Len log') :=
  have : Len log' = Len log + 1 := spliced.len
  have := len_nonneg log
  .suffix ⟨by omega, spliced.agree.mono⟩

/-- The heap after a handler that began with `log` and snapshot `s`. -/
inductive Handled (w : World) (me : Str) (delivered : Int) (dataIndex : Option Int) (log : Log)
    (s : Snapshot) (h : Heap) : Prop where
  | intro {log'} (rep : HasLog% h log') (formed : WellFormed me delivered h)
    (changed : Changed delivered dataIndex log s log' h.Log.snapshot h.Raft.logChangedFrom)
    (reaches : OfHeap% Reaches w me h log')

/-- A handler takes moves of the Raft proof, or throws and changes only a leader's unused sets. -/
def Handles (w : World) (me : Str) (dataIndex : Option Int) (handler : M Unit) : Prop :=
  ∀ (h : Heap) log delivered, HasLog% h log → WellFormed me delivered h →
    h.Raft.logChangedFrom = 0 → OfHeap% Reaches w me h log →
    Safe handler (fun h' => h = h' ∨ (label h.Raft.role = "Leader" ∧ ∃ sets, h' = { h with sets }))
      (fun _ => Handled w me delivered dataIndex log h.Log.snapshot) h

/-! ## Calls -/

/-- The disk stores the log, with snapshot `s`. -/
def OnDisk (disk : DurableState) (s : Snapshot) (log : Log) : Prop :=
  disk.snapshot.getD ⟨0, 0, Setup.initial⟩ = s ∧ Stores log s disk.log

theorem OnDisk.base {disk s log} (stored : OnDisk disk s log) : disk.base = s.index := by
  rw [← stored.1, DurableState.base]
  cases disk.snapshot <;> rfl

/-- The invariant of a node whose outputs are all durable. -/
def Settled (w : World) (me : Str) (disk : DurableState) (delivered : Int) (h : Heap) : Prop :=
  ∃ log, HasLog% h log ∧ WellFormed me delivered h ∧ h.Raft.logChangedFrom = 0 ∧
    OfHeap% Describes w me h log ∧
    disk.hardState = ⟨h.Raft.currentTerm, h.Raft.votedFor⟩ ∧ OnDisk disk h.Log.snapshot log ∧
    h.Log.snapshot.index ≤ delivered

theorem Settled.handedOut {w me disk delivered h} :
    Settled w me disk delivered h → h.RaftNode.handedOut = delivered
  | ⟨_, _, ⟨_, _, same, _⟩, _⟩ => same

/-- The entry is committed at its index. -/
def Decided (w : World) : Int × Entry → Prop
  | (index, entry) => ∃ term log, w.Committed term log index ∧ 1 ≤ index ∧ log index = toSpec entry

/-- A call's output is in order. Once it is durable, it is justified, and the node is settled. -/
def Returns (w : World) (me : Str) (disk : DurableState) (delivered : Int) (dataIndex : Option Int)
    (output : Output) (h : Heap) : Prop :=
  output.InOrder delivered dataIndex ∧ w.Can (idOf me) fun w' =>
    Settled w' me (output.persist disk) (output.advance delivered) h ∧
    (∀ packet ∈ output.packets, packet.Genuine w') ∧ ∀ entry ∈ output.applied, Decided w' entry
