import Lean.Elab.Deriving.FromToJson
/-! # The common start of `Replay.lean` and `KernelReplay.lean`, which `LeanReplay` prepends -/
open Java Jdk
open Lean (Json FromJson ToJson toJson fromJson?)

deriving instance FromJson, ToJson for Voters, Entry, Snapshot, RequestVote, RequestVoteResponse,
  AppendEntries, AppendEntriesResponse, Message, InstallSnapshot, Config, HardState, LogChange
deriving instance ToJson for Action, Ready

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

def outcome {α : Type} [ToJson α] (call : Java.M α) (h : Heap) : Json :=
  match call h with
  | .ok result _ => toJson result
  | .error .invalidInput _ => "invalid input"
  | .error .other _ => "other exception"
  | .error .overflow _ => "overflow"
  | .error .stuck _ => "stuck"

def compareLine (k : Nat) (line lean : Json) : Except String Unit := do
  if (← line.getObjVal? "observed") != lean then
    throw s!"line {k + 1} differs\nJVM:  {line.compress}\nLean: {lean.compress}"

def replayFiles (replay : Array String → Except String Unit) (files : List String) : IO UInt32 := do
  for file in files do
    if let .error why := replay (← IO.FS.lines file) then
      IO.println s!"{file}: {why}"
      return 1
  IO.println s!"{files.length} runs agree"
  return 0
