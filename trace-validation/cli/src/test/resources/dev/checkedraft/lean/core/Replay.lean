import Lean.Elab.Deriving.FromToJson
import Trusted.Core.Cluster
/-!
# Replays runs of the JVM with the theorem's own `Cluster.step`

Each argument is a file from `RandomRun`: the initial voters, and then one event per line with what
the JVM observed after it.
-/
open Java Jdk
open Lean (Json FromJson ToJson toJson fromJson?)

deriving instance FromJson, ToJson for Voters, Entry, Snapshot, RequestVote, RequestVoteResponse,
  AppendEntries, AppendEntriesResponse, Message, InstallSnapshot, Packet
deriving instance FromJson for Config, Call, Event
deriving instance ToJson for Action, HardState, LogChange, Ready, Output, DurableState

def observeNode (h : Heap) : Json :=
  let role := h.Raft.role
  let votes (ref : Ref) := if role.isCandidate then h.sets.cells ref else []
  let progress (peer : Str) : List Int :=
    match role.isLeader, h.mapsProgress.cells role.asLeader.progress peer with
    | true, some p => [p.matchIndex, p.nextIndex]
    | _, _ => [0, 0]
  .mkObj [
    ("currentTerm", toJson h.Raft.currentTerm),
    ("votedFor", toJson h.Raft.votedFor),
    ("leader", toJson (if role.isLeader then some h.Raft.config.id else role.asFollower.leader)),
    ("commitIndex", toJson h.Raft.commitIndex),
    ("snapshot", toJson h.Log.snapshot),
    ("log", toJson h.Log.entries),
    ("voters", toJson h.Log.configuration.voters),
    ("votersIndex", toJson h.Log.configuration.index),
    ("elapsed", toJson h.RaftNode.elapsed),
    ("electionDue", toJson ((RaftNode_electionDue ()).run' h)),
    ("handedOut", toJson h.RaftNode.handedOut),
    ("votesGranted", toJson (votes role.asCandidate.votesGranted)),
    ("votesRefused", toJson (votes role.asCandidate.votesRefused)),
    ("progress", toJson (h.Raft.peers.map progress)),
    ("isDue", toJson h.Journal.isDue),
    ("hasFence", toJson h.Journal.hasFence)]

def outcome (call : Call) (node : Heap) : Json :=
  match call.run node with
  | .ok output _ => toJson output
  | .error .invalidInput _ => "invalid input"
  | .error .other _ => "other exception"
  | .error .overflow _ => "overflow"
  | .error .stuck _ => "stuck"

def observe (before after : Cluster) (id : Str) (event : Event) : Json :=
  let server := after.servers id
  let node := ("node", toJson (server.node.map observeNode))
  .mkObj <| match event with
    | .restart _ => [node]
    | .call call => [node, ("outcome", toJson ((before.servers id).node.map (outcome call)))]
    | .flush => [
      ("disk", toJson server.disk),
      ("sent", toJson after.network),
      ("applied", toJson after.applied)]

def replay (lines : Array String) : Except String Unit := do
  let initial : Voters ← fromJson? (← Json.parse lines[0]!)
  let mut cluster : Cluster := {}
  for k in [1:lines.size] do
    let line ← Json.parse lines[k]!
    let id ← line.getObjValAs? Str "id"
    let event ← line.getObjValAs? Event "event"
    -- Forged packets arrive too, so that the core's input checks are compared.
    let network := if let .call (.receive packet) := event then [packet] else []
    let before := { cluster with network, applied := [] }
    cluster := before.step initial id event
    let (jvm, lean) := (← line.getObjVal? "observed", observe before cluster id event)
    if jvm != lean then
      throw s!"line {k + 1} differs\nJVM:  {line.compress}\nLean: {lean.compress}"

def main (files : List String) : IO UInt32 := do
  for file in files do
    if let .error why := replay (← IO.FS.lines file) then
      IO.println s!"{file}: {why}"
      return 1
  IO.println s!"{files.length} runs agree"
  return 0
