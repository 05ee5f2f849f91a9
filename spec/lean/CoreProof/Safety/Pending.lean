import CoreProof.Safety.Calls
/-!
# A server with outputs that are not durable yet

A call takes its moves when its output becomes durable, so a call that a crash undoes takes none.
The world therefore describes an earlier heap, from which the pending calls lead to the node.
-/
namespace Java
open Jdk Tla

/-- Some allowed call leads from `h` to `h'` with this output. -/
def Called (network : List Packet) (me : Str) (h : Heap) (output : Output) (h' : Heap) : Prop :=
  ∃ call : Call, call.allowed network me ∧
    (call.run h = .ok output h' ∨ (output = .send none ∧ call.run h = .error .invalidInput h'))

/-- Calls with these outputs lead from a heap and a delivered index to `node` and `last`. -/
def Pending (network : List Packet) (me : Str) (node : Option Heap) (last : Int) :
    Heap → Int → List Output → Prop
  | h, delivered, [] => node = none ∨ (node = some h ∧ last = delivered)
  | h, delivered, output :: rest => ∃ h', Called network me h output h' ∧
    Pending network me node last h' (output.advance delivered) rest

variable {network more : List Packet} {me : Str} {node : Option Heap} {h h' : Heap}
  {delivered middle last : Int} {output : Output} {outputs later : List Output}

theorem Pending.grows (pending : Pending network me node last h delivered outputs) :
    Pending (network ++ more) me node last h delivered outputs := by
  induction outputs generalizing h delivered with
  | nil => exact pending
  | cons _ _ rest =>
    obtain ⟨h', ⟨call, allowed, ran⟩, pending⟩ := pending
    refine ⟨h', ⟨call, ?_, ran⟩, rest pending⟩
    cases call with
    | receive =>
      simp only [Call.allowed, decide_eq_true_eq] at allowed ⊢
      exact List.mem_append_left _ allowed
    | _ => exact allowed

theorem Pending.append (first : Pending network me (some h') middle h delivered outputs)
    (second : Pending network me node last h' middle later) :
    Pending network me node last h delivered (outputs ++ later) := by
  induction outputs generalizing h delivered with
  | nil =>
    rcases first with ⟨⟨⟩⟩ | ⟨⟨⟩, rfl⟩
    exact second
  | cons _ _ rest => exact Exists.imp (fun _ => .imp_right rest) first

variable [Setup] {w : World} {disk : DurableState}

theorem Called.returns (called : Called network me h output h') (inv : w.Inv)
    (settled : Settled w me disk delivered h) (sent : ∀ packet ∈ network, packet.Genuine w) :
    ∃ dataIndex, Returns w me disk delivered dataIndex output h' := by
  obtain ⟨call, allowed, ran | ⟨rfl, ran⟩⟩ := called
  · exact ⟨_, (settled.call inv sent allowed).returned ran⟩
  · exact ⟨none, Settled.sendsNothing ((settled.call inv sent allowed).failed ran) inv⟩

/-- A running node's next call is correct in the world in which all pending outputs are durable. -/
theorem Pending.nextCall {call : Call} (pending : Pending network me h' last h delivered outputs)
    (inv : w.Inv) (settled : Settled w me disk delivered h)
    (sent : ∀ packet ∈ network, packet.Genuine w) (allowed : call.allowed network me) :
    ∃ w disk, call.Correct w me disk last h' := by
  induction outputs generalizing h delivered w disk with
  | nil =>
    rcases pending with ⟨⟨⟩⟩ | ⟨⟨⟩, rfl⟩
    exact ⟨w, disk, settled.call inv sent allowed⟩
  | cons _ _ rest =>
    obtain ⟨_, called, pending⟩ := pending
    obtain ⟨_, -, _, moves, settled, -⟩ := called.returns inv settled sent
    exact rest pending moves.inv settled fun _ mem => (sent _ mem).grows inv moves.grows
