import Trusted.Server.Application
import Trusted.Server.Clocks
import Proof.Logs
import ClusterProof.Actions.Quorums
import ClusterProof.Linearization.Order
/-! # The abstract state of one server, on which the rules act -/
namespace Tla.Cluster
open App
set_option genSizeOfSpec false
set_option genInjectivity false

abbrev Cmd := List Nat

variable [Constants]

/-- The commands and clocks of a run. -/
class Setting where
  assumed : Assumed
  encode : Cmd → ValueId
  decode : ValueId → Option Cmd
  decode_encode : ∀ c, decode (encode c) = some c
  encode_mem : ∀ c, encode c ∈ Value
  decode_none : ∀ v, ¬ IsCommand v → decode v = none
  noOp : NoOp ∉ Value
  clocks : Clocks ServerId
export Setting (encode decode)
variable [Setting]
instance : Assumed := Setting.assumed

/-- What packets say, and what servers remember. `Holds` gives the meanings. -/
inductive Fact where
  | vote (voter : ServerId) (request : RequestRec)
  | released (term : Int)
  | entries (term : Int) (log : Log) (commit : Int)
  | snapshot (term index : Int)
  | ack (server : ServerId) (term index : Int)
  | asked (c : ConfirmRec)
  | confirmed (server : ServerId) (c : ConfirmRec) (promise : Int)
  | rejoins (server : ServerId) (start : Int)
  | barrier (b : BarrierRec)
  | admitted (b : BarrierRec)
  | state (m : Machine Cmd)
  | wrote (id term index : Int)
  | read (id : Int)
  | answer (a : Answer Cmd)

/-- The latest snapshot. It has no data if a persistent state machine takes its place. -/
structure Stored where
  index : Int := 0
  lastCommand : Int := 0
  data : Option (List Cmd) := none

/-- The sum of the Saves up to `number`. Number 0 is an empty disk. -/
structure Image where
  number : Int
  term : Int := 0
  vote : Option ServerId := none
  promise : Int := 0
  log : Log := .empty
  snapshot : Stored := {}

/-- One server. Its log includes the compacted entries. -/
structure Local where
  (duration drift origin oldPromise lostDisks : Int)
  rejoining : Bool
  term : Int
  vote : Option ServerId
  role : String := "Follower"
  log : Log
  commit : Int := 0
  handedOut : Int
  /-- The log matches that of this term's leader up to here. -/
  matched : Int := 0
  (now promisedTerm round releasedTerm : Int := 0)
  (promisedUntil promise : Int)
  known : Fact → Prop := fun _ => False
  /-- The term, number and index of a round, and a read that it serves. -/
  rounds : Int → Int → Int → Int → Prop := fun _ _ _ _ => False
  snapshot : Stored
  /-- What is durable, and what will be once the Save in flight is. -/
  (disk latest : Image)
  dirty : Bool := false
  fence : Int := 0
  (durable durableIndex applied durableCommit : Int)
  entries : List (Option Cmd) := []
  (restore pendingRestore : Option (Machine Cmd) := none)
  undecided : Int → Cmd → Prop := fun _ _ => False
  answers : Answer Cmd → Prop := fun _ => False
  app : Application Cmd

abbrev endOf (l : Log) : Pos := ⟨termAt l (Len l), Len l⟩
abbrev HasAt (l : Log) (n t : Int) : Prop := n ≤ Len l ∧ termAt l n = t
def IsVoter (i : ServerId) (l : Log) : Prop := ∃ set ∈ RaftMembership!Config l, i ∈ set

/-- The list has the log's entries after `a`, up to `b`. -/
def Span (l : Log) (a b : Int) (list : List (Option Cmd)) : Prop :=
  a + list.length = b ∧ ∀ n (_ : n < list.length), list[n] = decode (l (a + n + 1)).value

def _root_.App.Answer.SaysNothing (a : Answer Cmd) : Prop :=
  a.outcome = .unknown ∨ a.outcome = .refused ∧ a.to.command = none

namespace Local
variable (k : Local) (i : ServerId)

abbrev required : Int := if k.dirty then k.latest.number + 1 else k.latest.number
abbrev Open : Prop := k.fence ≤ k.durable
/-- Nothing leaves until the next Save is durable. -/
abbrev Fenced : Prop := k.latest.number < k.fence
abbrev Leads : Prop := k.role = "Leader"
abbrev Follows : Prop := k.role = "Follower" ∧ k.rejoining = false
abbrev learn (f : Fact) : Fact → Prop := fun g => k.known g ∨ g = f
abbrev image : Image := ⟨k.latest.number + 1, k.term, k.vote, k.promise, k.log, k.snapshot⟩
abbrev HasQuorum (S : ServerId → Prop) : Prop := Quorum (RaftMembership!Config k.log) S

/-- The consistency check, which need not look at committed entries. -/
abbrev Fits (l : Log) (n : Int) : Prop := n ≤ k.handedOut ∨ HasAt k.log n (termAt l n)

/-- The server can tell that the entries after `a`, up to `b`, have no commands. -/
def NoCommands (a b : Int) : Prop := min k.snapshot.lastCommand k.snapshot.index ≤ a ∧
  b ≤ k.durableCommit ∧
  ∀ n, a < n → k.snapshot.index < n → n ≤ b → decode (k.log n).value = none

/-- A leader whose durable commit index is up to date. -/
abbrev Current : Prop := k.Open ∧ k.Leads ∧ termAt k.log k.commit = k.term ∧
  min k.commit k.durableIndex ≤ k.durableCommit

/-- Facts that follow from the server's state. -/
inductive Evident : Fact → Prop
  | entries c : k.Leads → c ≤ k.durableCommit → Evident (.entries k.term k.log c)
  | snapshot n : 1 ≤ n → n ≤ k.durableCommit → Evident (.snapshot k.term n)
  | rejoins : Evident (.rejoins i k.lostDisks)
  | past m : m ∈ k.app.past → Evident (.state m)
  | stored data : k.snapshot.data = some data → Evident (.state ⟨k.snapshot.index, data⟩)
  | later a b data : k.known (.state ⟨a, data⟩) → a ≤ b → k.NoCommands a b →
    Evident (.state ⟨b, data⟩)

/-- When an operation is `DONE`. `time` is the true reading of the server's clock. -/
inductive IsDone (time : Int) : Answer Cmd → Prop
  | write id c t n : k.known (.wrote id t n) → n ≤ k.durableCommit → termAt k.log n = t →
    IsDone time ⟨⟨id, some c⟩, .done, n⟩
  | round id number n : k.Leads → k.rounds k.term number n id →
    k.HasQuorum (fun j => j = i ∨ number ≤ 0 ∨
      ∃ c p, k.known (.confirmed j c p) ∧ c.term = k.term ∧ number ≤ c.round) →
    IsDone time ⟨⟨id, none⟩, .done, min n k.durableCommit⟩
  | lease id : k.Current → k.known (.read id) → k.origin + k.now = time → k.releasedTerm ≠ k.term →
    k.HasQuorum (fun j => j = i ∨ k.now + k.drift + 2 ≤ 0 ∨
      ∃ c p, k.known (.confirmed j c p) ∧ c.term = k.term ∧ k.now + k.drift + 2 ≤ c.stamp + p) →
    IsDone time ⟨⟨id, none⟩, .done, k.durableCommit⟩

/-- A server that starts from a disk and a state machine. -/
def boot (d : Image) (app : Application Cmd) (applied duration drift origin lostDisks : Int) :
    Local :=
  { duration, drift, origin, lostDisks, app, applied, disk := d, latest := d
    rejoining := d.number = 0, term := d.term, vote := d.vote, log := d.log, snapshot := d.snapshot
    oldPromise := d.promise, promisedUntil := d.promise, promise := d.promise
    durable := d.number, durableIndex := Len d.log, durableCommit := applied
    handedOut := max applied d.snapshot.index
    pendingRestore :=
      if applied < d.snapshot.index then d.snapshot.data.map (⟨d.snapshot.index, ·⟩) else none }
end Local
