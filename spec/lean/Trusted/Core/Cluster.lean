import Printed.Core
/-!
# A cluster of `RaftNode`s whose callers follow the contract of `Ready`

`Class_method` is the translation of a Java method, and `Class_new` that of a constructor. A node's
heap has one object per class, so a reference to the node is `()`.
-/
namespace Java
open Jdk

/-! ## Calls -/

inductive Packet where
  | message (m : Message)
  | snapshot (m : InstallSnapshot)
  deriving DecidableEq

inductive Call where
  | tick | startElection | sendHeartbeats | stepDown
  | propose (value : Str)
  | append (value : Str)
  | receive (packet : Packet)
  | changeVoters (sets : List (List Str))
  | compact (index : Int)
  | snapshotFor (peer : Str) (applied : Int)
  | sendEntries (peer : Str) (prevLogIndex lastIndex maxCommit : Int)
  | sendSnapshot (peer : Str) (index : Int)
  | addServer (larger : Config)

/-- What a call leaves to its caller. -/
inductive Output where
  | ready (r : Ready)
  | compacted (s : Snapshot)
  | send (packet : Option Packet)

def Call.run : Call → M Output
  | .tick => return .ready (← RaftNode_tick ())
  | .startElection => return .ready (← RaftNode_startElection ())
  | .sendHeartbeats => return .ready (← RaftNode_sendHeartbeats ())
  | .propose value => return .ready (← RaftNode_propose () value)
  | .append value => return .ready (← RaftNode_append () value)
  | .receive (.message m) => return .ready (← RaftNode_step () m)
  | .receive (.snapshot m) => return .ready (← Compaction_install () m)
  | .changeVoters sets => return .ready (← Reconfiguration_changeVoters () (← Voters_new sets))
  | .compact index => return .compacted (← Compaction_compact () index)
  | .snapshotFor peer applied =>
    return .send ((← Compaction_snapshotFor () peer applied).map .snapshot)
  | .sendEntries peer prevLogIndex lastIndex maxCommit => do
    let m ← ServerCalls_appendEntries () peer prevLogIndex lastIndex maxCommit
    return .send (some (.message (.ofAppendEntries m)))
  | .sendSnapshot peer index =>
    return .send (some (.snapshot (← ServerCalls_snapshot () peer index)))
  | .stepDown => do ServerCalls_stepDown (); return .send none
  | .addServer larger => do ServerCalls_addServer () larger; return .send none

/-- A sent packet may arrive anywhere, any number of times. All other arguments are arbitrary. -/
def Call.allowed (network : List Packet) (id : Str) : Call → Bool
  | .receive packet => packet ∈ network
  | .addServer larger => larger.id = id
  | _ => true

def restart (config : Config) (disk : DurableState) : M Unit := do
  RaftNode_restart config (← DurableState_new disk.hardState disk.snapshot disk.log)

/-! ## What the caller does with an output -/

/-- The index that precedes the first stored entry. -/
def DurableState.base (disk : DurableState) : Int := (disk.snapshot.map (·.index)).getD 0

def DurableState.install (disk : DurableState) : Option Snapshot → DurableState
  | none => disk
  | some s => { disk with snapshot := s, log := [] }

def DurableState.change (disk : DurableState) : Option LogChange → DurableState
  | none => disk
  | some c => { disk with log := part disk.log 0 (c.from - 1 - disk.base) ++ c.entries }

def Output.persist (disk : DurableState) : Output → DurableState
  | .ready r =>
    { (disk.install r.snapshot).change r.log with hardState := r.hardState.getD disk.hardState }
  | .compacted s =>
    { disk with snapshot := s, log := part disk.log (s.index - disk.base) (size disk.log) }
  | .send _ => disk

def Output.packets : Output → List Packet
  | .ready r => r.messages.map .message
  | .compacted _ => []
  | .send packet => packet.toList

/-- The entries to apply, with their indexes. -/
def Output.applied : Output → List (Int × Entry)
  | .ready r => r.committed.mapIdx fun k entry => (r.committedFrom + k, entry)
  | _ => []

/-- The state machine's index after an output: a snapshot replaces it, and each entry adds one. -/
def Output.advance (index : Int) : Output → Int
  | .ready r => (r.snapshot.map (·.index)).getD index + size r.committed
  | _ => index

/-! ## Runs -/

structure Server where
  /-- `none` while the server is down. -/
  node : Option Heap := none
  /-- Outputs that are not durable yet, oldest first. -/
  pending : List Output := []
  /-- Starts as `DurableState.INITIAL`. -/
  disk : DurableState := { hardState := ⟨0, none⟩, snapshot := none, log := [] }
  /-- The state machine's index once it has processed the pending outputs. -/
  delivered : Int := 0

def Server.enqueue (server : Server) (node : Heap) (output : Output) : Server :=
  { server with
    node, pending := server.pending ++ [output], delivered := output.advance server.delivered }

structure Cluster where
  servers : Str → Server := fun _ => {}
  /-- Every packet ever sent. -/
  network : List Packet := []
  /-- Every entry that any server has ever applied, with its index. -/
  applied : List (Int × Entry) := []
  /-- Whether a call has left the part of Java that the translation models. -/
  stuck : Bool := false

def Cluster.set (c : Cluster) (id : Str) (server : Server) : Cluster :=
  { c with servers := fun other => if other = id then server else c.servers other }

inductive Event where
  /-- The first start, or a crash and a restart. Only the ID and the initial voters are fixed. -/
  | restart (config : Config)
  | call (call : Call)
  /-- The oldest pending output becomes durable. Its packets are sent and its entries applied. -/
  | flush

/-- A server continues after `InvalidInputException`. After any other failure, it must restart. -/
def Cluster.step (initial : Voters) (c : Cluster) (id : Str) (event : Event) : Cluster :=
  let server := c.servers id
  match event with
  | .restart config =>
    match restart { config with id, voters := initial } server.disk {} with
    | .ok _ node => c.set id { node, disk := server.disk, delivered := server.disk.base }
    | .error .stuck _ => { c with stuck := true }
    | .error _ _ => c.set id { disk := server.disk }
  | .call call =>
    match server.node, call.allowed c.network id with
    | some node, true =>
      match call.run node with
      | .ok output node => c.set id (server.enqueue node output)
      | .error .invalidInput node => c.set id (server.enqueue node (.send none))
      | .error .stuck _ => { c with stuck := true }
      | .error _ _ => c.set id { server with node := none }
    | _, _ => c
  | .flush =>
    match server.pending with
    | [] => c
    | output :: pending =>
      { c.set id { server with pending, disk := output.persist server.disk } with
        network := c.network ++ output.packets
        applied := c.applied ++ output.applied }

/-- Each event, with the ID of the server on which it happens. -/
abbrev Schedule := List (Str × Event)

def Cluster.after (initial : Voters) (schedule : Schedule) : Cluster :=
  schedule.foldl (fun c event => c.step initial event.1 event.2) {}

/-- The state after any schedule, from any initial voters that the constructor accepts. -/
def Cluster.Reachable (c : Cluster) : Prop :=
  ∃ sets initial heap schedule, Voters_new sets {} = .ok initial heap ∧ c = .after initial schedule
