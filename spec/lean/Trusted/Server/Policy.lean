import Printed.PolicyCall
/-!
# What the policy can do

Timers, flow control and PreVote only call the public methods of the kernel's `Controls`. The
generated type `PolicyCall` has one constructor for each. The policy may call them in any order,
with any arguments, except that it cannot forge a packet.
-/
namespace Java
open Jdk

/-- The constructor of `Voters` guarantees all but the last condition. -/
abbrev Voters.Among (voters : Voters) (names : List Str) : Prop :=
  voters.sets ≠ [] ∧ ∀ set ∈ voters.sets, set ≠ [] ∧ set.Nodup ∧ ∀ x ∈ set, x ∈ names

/-- The packets that the policy may construct. -/
def Body.isHint : Body → Bool
  | .ofBodyPreVote _ | .ofBodyPreVoteResponse _ | .ofBodyHasSnapshot _ => true
  | _ => false

/-- A packet that was sent may arrive anywhere, at any time, any number of times. -/
def PolicyCall.allowed (names : List Str) (network : List Body) (call : PolicyCall) : Bool :=
  (∀ packet ∈ call.packets, packet ∈ network ∨ packet.isHint) ∧
  ∀ voters ∈ call.voters, voters.Among names
