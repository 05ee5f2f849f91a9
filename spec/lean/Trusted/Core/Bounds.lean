import Trusted.Core.Cluster
/-!
# The numeric bounds within which no call overflows

They are assumed of a call's arguments, and of the state in which it begins.
-/
namespace Java
open Jdk

abbrev Small (n : Int) : Prop := -2 ^ 60 < n ∧ n < 2 ^ 60
abbrev Short {α : Type} (list : List α) : Prop := list.length < 2 ^ 30

/-- The numbers are `int`s that pass the constructor's checks. -/
abbrev Config.InRange (c : Config) : Prop :=
  Short c.id ∧ Short c.servers ∧ 0 < c.maxEntries ∧ c.maxEntries < 2 ^ 31 ∧
  0 < c.minElectionTimeout ∧ c.minElectionTimeout ≤ c.maxElectionTimeout ∧
  c.maxElectionTimeout < 2 ^ 31

def Heap.inRange (h : Heap) : Bool :=
  h.Raft.config.InRange && h.RaftNode.config.InRange &&
  (∀ set ∈ h.Log.configuration.voters.sets, Short set) &&
  (∀ peer ∈ h.Raft.peers ++ h.RaftNode.config.servers,
    ∀ progress ∈ h.mapsProgress.cells h.Raft.role.asLeader.progress peer,
      Small progress.matchIndex ∧ Small progress.nextIndex) &&
  0 ≤ h.RaftNode.elapsed && h.RaftNode.elapsed < 2 ^ 31 - 1 && Small h.RaftNode.handedOut &&
  Small h.Raft.currentTerm && Small h.Raft.commitIndex && Small h.Raft.logChangedFrom &&
  0 ≤ h.Log.snapshot.index && Small h.Log.snapshot.index &&
  Small h.Log.configuration.index && Short h.Log.entries

def Call.inRange : Call → Bool
  | .receive (.message (.ofAppendEntries m)) => Small m.prevLogIndex ∧ Short m.entries
  | .receive (.message (.ofAppendEntriesResponse m)) => Small m.matchIndex
  | .receive (.snapshot m) => 0 ≤ m.snapshot.index ∧ Small m.snapshot.index
  | .changeVoters sets => ∀ set ∈ sets, Short set
  | .addServer larger => larger.InRange
  | _ => true

def DurableState.inRange (disk : DurableState) : Bool :=
  0 ≤ disk.base ∧ Small disk.base ∧ Short disk.log

/-- Every call is allowed and returns, and all arguments and resulting states are in range. -/
def Cluster.runsInRange (initial : Voters) (c : Cluster) : Schedule → Bool
  | [] => true
  | (id, event) :: rest =>
    let next := c.step initial id event
    (if let .call call := event then
      call.inRange && call.allowed c.network id && ((c.servers id).node.bind call.run.run').isSome
    else true) &&
    (next.servers id).node.all Heap.inRange && (next.servers id).disk.inRange &&
    next.runsInRange initial rest
