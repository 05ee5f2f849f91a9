import Trusted.Server.Claim
/-! # Scripts, which describe runs of the translated kernel with the voters a, b and c -/
namespace Java.Witness
open Jdk

def a : Str := [97]
def b : Str := [98]
def c : Str := [99]

/-- Two commands, and the names of the snapshots after each of them. -/
def x : Str := [120]
def z : Str := [122]

scoped instance setup : Setup where
  names := [a, b, c]
  initial := ⟨[[a, b, c]]⟩
  valid := by decide
  clocks := ⟨fun t _ => 100 * t, by intros; omega⟩
  maxLease := 100
  contents _ name := if name = x then [x] else [x, z]
  lossOf _ _ := 1

/-- Each event may depend on the last packet that was sent. -/
abbrev Script := List (Str × (Body → Event))

/-- The transitions of a script, up to the first that is not allowed or throws. -/
def play (before : Cluster) : Script → List Transition
  | [] => []
  | (id, choose) :: rest =>
    let t : Transition := ⟨before, id, choose (before.network.getLastD default)⟩
    if id ∈ Setup.names ∧ before.allows id t.event ∧ (t.after.servers id).kernel.isSome
    then t :: play t.after rest else []

theorem boundsDrift (id) (event : Event) : event.BoundsDrift id := by
  unfold Event.BoundsDrift
  split <;> first | trivial | (intro _ _ _ _ _ _; dsimp only [Setup.clocks]; omega)

theorem occurs {before : Cluster} (reachable : before.Reachable) (script) {property}
    (found : (play before script).any property) : Occurs property := by
  induction script generalizing before with
  | nil => cases found
  | cons _ _ rest =>
    dsimp only [play] at found
    split at found
    case isFalse => cases found
    next ok =>
    rw [List.any_cons, Bool.or_eq_true] at found
    exact found.elim (fun here => ⟨⟨before, _, _⟩, reachable, ok.1, ok.2.1, boundsDrift _ _,
      ok.2.2, here⟩)
      (rest (.step _ _ reachable ok.1 ok.2.1 (boundsDrift _ _)))

/-! ## Parts of scripts. Server b always follows. -/

def events (id : Str) (list : List Event) : Script := list.map fun event => (id, fun _ => event)

def policy (id : Str) (calls : List PolicyCall) : Script :=
  events id (calls.map .policy ++ [.takeEffects])

def save (id : Str) : Script := events id [.takeWrite false, .flush, .saved]
def work (id : Str) (tasks : Nat) : Script := events id (.replicate tasks .work)
def config : Config := ⟨[], [a, b, c], 10, 20, 1, 1, 0, setup.initial⟩
def leases : Option Leases := some ⟨100, 1⟩
def start (id : Str) : Script := events id [.start config leases {}] ++ save id

/-- The call that handles a packet. -/
def handler : Body → PolicyCall
  | .ofBodyVote m => .Votes_vote m
  | .ofBodyVoteResponse m => .Votes_count m
  | .ofBodyTimeoutNow m => .Votes_campaign m [b]
  | .ofBodyAppend m => .Following_append m
  | .ofBodyInstall m => .Following_install m m.name
  | .ofBodyUseSnapshot m => .Following_useSnapshot m x
  | .ofBodyConfirm m => .Following_confirm m
  | .ofBodyAppendResponse m => .Leading_count m
  | .ofBodyConfirmResponse m => .Reads_count m
  | .ofBodyRejoin m => .Admissions_begin m
  | .ofBodyAdmit m => .Admissions_accept m
  | hint => .Outbox_sendHint hint

def receive (id : Str) : Script := [(id, fun packet => .policy (handler packet))]

/-- Stores the snapshot that comes with the last packet. -/
def copy (id name : Str) : Script :=
  [(id, fun _ => .createFile name), (id, fun packet => .addCopy packet.asBodyInstall name)]

/-- A candidate wins. -/
def elect (id : Str) : Script :=
  [save id, policy id [], receive b, save b, policy b [], receive id, save id].flatten

def replicate (id : Str) (prev last : Int) : Script := List.flatten [
  policy id [.Leading_sendEntries b prev last 0 0],
  receive b, save b, policy b [.Following_acknowledge], receive id]

/-- A ReadIndex read, which is the leader's second request. It also gives the leader a lease. -/
def readIndex (id : Str) : Script := List.flatten [
  events id [.invoke .read], policy id [.Reads_enqueue 2, .Reads_beginRound 0, .Reads_sendConfirm b],
  receive b, policy b [.Following_sendResponses], receive id, policy id [.Reads_completeOldest]]
