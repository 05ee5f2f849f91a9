import Trusted.Core.Claim
/-! # A run in which the translated core commits entries. The kernel evaluates it. -/
namespace Java.Witness
open Jdk

def a : Str := [97]
def b : Str := [98]
def c : Str := [99]

def config (id : Str) : Config := {
  id, servers := [a, b, c], voters := ⟨[[a, b, c]]⟩, seed := 0, maxEntries := 16
  minElectionTimeout := 10, maxElectionTimeout := 20, heartbeatInterval := 3 }

def start (id : Str) : Schedule := [(id, .restart (config id))]

def call (id : Str) (input : Call) : Schedule := [(id, .call input), (id, .flush)]

def receive (id : Str) (m : Message) : Schedule := call id (.receive (.message m))

/-- `last` is both the index and the term of the candidate's last entry. -/
def elect (term : Int) (candidate voter : Str) (last : Int) : Schedule :=
  call candidate .startElection ++
  receive voter (.ofRequestVote ⟨term, candidate, voter, last, last⟩) ++
  receive candidate (.ofRequestVoteResponse ⟨term, voter, candidate, true⟩)

def acknowledge (term : Int) (leader follower : Str) (index : Int) : Schedule :=
  receive leader (.ofAppendEntriesResponse ⟨term, follower, leader, true, index⟩)

def replicate (leader follower : Str) (e : Entry) (prev prevTerm commit : Int) : Schedule :=
  receive follower (.ofAppendEntries ⟨e.term, leader, follower, prev, prevTerm, [e], commit⟩) ++
  acknowledge e.term leader follower (prev + 1)

def schedule : Schedule := List.flatten [
  start a, start b, start c,
  -- a leads term 1, commits its no-op, and appends a value that no other server receives.
  elect 1 a b (last := 0),
  replicate a b ⟨1, [], none⟩ (prev := 0) (prevTerm := 0) (commit := 0),
  call a (.propose [120]),
  -- b leads term 2, overwrites that value, and proposes to remove a.
  elect 2 b c (last := 1),
  replicate b a ⟨2, [], none⟩ (prev := 1) (prevTerm := 1) (commit := 0),
  call b (.changeVoters [[b, c]]),
  -- c catches up from a snapshot, and restarts from it.
  call b (.compact 2),
  call b (.snapshotFor c 2),
  call c (.receive (.snapshot ⟨2, b, c, ⟨2, 2, ⟨[[a, b, c]]⟩⟩, 2⟩)),
  start c,
  acknowledge 2 b c (index := 2),
  -- b and c commit the membership change and a value.
  replicate b c ⟨2, [], some ⟨[[b, c]]⟩⟩ (prev := 2) (prevTerm := 2) (commit := 2),
  call b (.propose [121]),
  replicate b c ⟨2, [121], none⟩ (prev := 3) (prevTerm := 2) (commit := 3),
  call b .sendHeartbeats,
  receive c (.ofAppendEntries ⟨2, b, c, 4, 2, [], 4⟩),
  -- The remaining kinds of call.
  call b .tick,
  call b (.append [122]),
  call b (.sendEntries c 4 5 4),
  call b (.sendSnapshot c 4),
  call b (.addServer { config b with servers := [a, b, c, [100]] }),
  call b .stepDown]

theorem _root_.Java.notVacuous : NotVacuous := by
  refine ⟨schedule, by decide +kernel, by decide +kernel, fun call => ?_, by decide +kernel⟩
  have all : ∀ kind < 13, kind ∈ schedule.filterMap (·.2.callKind) := by decide +kernel
  exact all _ (by cases call <;> exact Nat.le_of_ble_eq_true rfl)
