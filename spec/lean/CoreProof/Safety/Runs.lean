import CoreProof.Safety.Pending
/-! # The cluster's invariant holds after every schedule, and implies the safety claims -/
namespace Java
open Jdk Tla

section
variable [Setup] {w w' : World} {c : Cluster} {me : Str}

def Server.Inv (w : World) (network : List Packet) (me : Str) (server : Server) : Prop :=
  ∃ h delivered, Settled w me server.disk delivered h ∧
    Pending network me server.node server.delivered h delivered server.pending

structure Cluster.Inv (w : World) (c : Cluster) : Prop where
  world : w.Inv
  stuck : c.stuck = false
  sent : ∀ packet ∈ c.network, packet.Genuine w
  applied : ∀ entry ∈ c.applied, Decided w entry
  servers : ∀ me ∈ Setup.names, (c.servers me).Inv w c.network me

namespace Cluster.Inv

theorem initially : ∃ w, Cluster.Inv w {} := by
  -- No server has a term, a log or a role, and nothing has happened.
  refine ⟨⟨fun _ => 0, fun _ => .empty, fun _ => False, fun _ => False, fun _ _ _ => False,
    fun _ _ => False, fun _ => .empty, fun _ _ _ => False⟩, ?_, rfl, nofun, nofun, fun me _ => ?_⟩
  · constructor <;> simp [World.Fits, World.Led, Has] <;> omega
  have inForce : InForce .empty 0 0 Setup.initial :=
    ⟨0, by omega, by omega, by omega, rfl, by intros; omega⟩
  have stores : Stores .empty ⟨0, 0, Setup.initial⟩ [] := ⟨⟨by simp, rfl, inForce⟩, rfl, .nil⟩
  -- A server that has never run is like one that crashed just after its first start.
  let blank : Heap := {}
  refine ⟨{ blank with
      Log := ⟨[], ⟨0, 0, Setup.initial⟩, ⟨0, Setup.initial⟩⟩
      Raft.role := .ofFollower ⟨none⟩, Raft.config.id := me, RaftNode.config.id := me },
    0, ?_, .inl rfl⟩
  refine ⟨.empty, ⟨stores, inForce⟩, ⟨rfl, rfl, rfl, by simp⟩, rfl,
    ⟨0, Int.le_refl 0, ?_, by simp, by simp, nofun⟩, rfl, ⟨rfl, stores⟩, Int.le_refl 0⟩
  constructor <;> first | rfl | simp [World.Committed]

variable (inv : c.Inv w) (known : me ∈ Setup.names)
include inv known

/-- After moves of one server, only that server's invariant needs a proof. -/
theorem set {server : Server} (moves : w.Moves (idOf me) w') (own : server.Inv w' c.network me) :
    (c.set me server).Inv w' where
  world := moves.inv
  stuck := inv.stuck
  sent _ mem := (inv.sent _ mem).grows inv.world moves.grows
  applied entry mem :=
    let ⟨term, log, committed, rest⟩ := inv.applied entry mem
    ⟨term, log, moves.grows.committed inv.world committed, rest⟩
  servers other listed := by
    dsimp only [Cluster.set]
    split
    · subst other
      exact own
    · obtain ⟨h, _, ⟨log, rep, formed, saved, now, disk⟩, pending⟩ := inv.servers other listed
      have now := now.other inv.world moves (mt (idOf_inj listed known) ‹_›)
      exact ⟨h, _, ⟨log, rep, formed, saved, now, disk⟩, pending⟩

theorem restart (config) : ∃ w', (c.step Setup.initial me (.restart config)).Inv w' := by
  obtain ⟨_, _, settled, -⟩ := inv.servers me known
  have correct := settled.restart inv.world config
  dsimp only [Cluster.step]
  split
  next ran =>
    obtain ⟨w', moves, settled⟩ := correct.returned ran
    exact ⟨w', inv.set known moves ⟨_, _, settled, .inr ⟨rfl, rfl⟩⟩⟩
  next ran => exact False.elim (correct.failed ran)
  next => exact ⟨w, inv.set known inv.world.stay ⟨_, _, settled, .inl rfl⟩⟩

theorem call (call) : (c.step Setup.initial me (.call call)).Inv w := by
  obtain ⟨_, _, settled, pending⟩ := inv.servers me known
  dsimp only [Cluster.step]
  split
  next h up allowed =>
    rw [up] at pending
    have enqueued {output h'} (called : Called c.network me h output h') :
        (c.set me ((c.servers me).enqueue h' output)).Inv w :=
      inv.set known inv.world.stay ⟨_, _, settled, pending.append ⟨_, called, .inr ⟨rfl, rfl⟩⟩⟩
    split
    · exact enqueued ⟨call, allowed, .inl ‹_›⟩
    · exact enqueued ⟨call, allowed, .inr ⟨rfl, ‹_›⟩⟩
    next ran =>
      obtain ⟨_, _, correct⟩ := pending.nextCall inv.world settled inv.sent allowed
      exact False.elim (correct.failed ran)
    · refine inv.set known inv.world.stay ⟨_, _, settled, ?_⟩
      simpa using pending.append (later := []) (.inl rfl)
  · exact inv

theorem flush : ∃ w', (c.step Setup.initial me .flush).Inv w' := by
  obtain ⟨_, _, settled, pending⟩ := inv.servers me known
  dsimp only [Cluster.step]
  split
  · exact ⟨w, inv⟩
  next output rest outputs =>
    rw [outputs] at pending
    obtain ⟨h, called, pending⟩ := pending
    obtain ⟨_, -, w', moves, settled, sent, applied⟩ := called.returns inv.world settled inv.sent
    have inv := inv.set (server := { c.servers me with pending := rest, disk := _ }) known moves
      ⟨h, _, settled, pending⟩
    exact ⟨w', {
      world := inv.world
      stuck := inv.stuck
      sent := List.forall_mem_append.2 ⟨inv.sent, sent⟩
      applied := List.forall_mem_append.2 ⟨inv.applied, applied⟩
      servers := fun other listed =>
        let ⟨h, _, settled, pending⟩ := inv.servers other listed
        ⟨h, _, settled, pending.grows⟩ }⟩

end Cluster.Inv

theorem Cluster.inv_after (schedule : Schedule) (known : ∀ e ∈ schedule, e.1 ∈ Setup.names) :
    ∃ w, (Cluster.after Setup.initial schedule).Inv w := by
  refine List.foldlRecOn (motive := fun c : Cluster => ∃ w, c.Inv w) schedule _ Inv.initially ?_
  rintro c ⟨w, inv⟩ ⟨me, config | call | _⟩ mem
  · exact inv.restart (known _ mem) config
  · exact ⟨w, inv.call (known _ mem) call⟩
  · exact inv.flush (known _ mem)
end

/-- The invariant holds for the servers of the schedule, and for any other that a claim mentions. -/
theorem Cluster.Reachable.inv {c : Cluster} (reachable : c.Reachable) (me : Str := []) :
    ∃ _ : Setup, me ∈ Setup.names ∧ ∃ w, c.Inv w := by
  obtain ⟨sets, initial, heap, schedule, constructed, rfl⟩ := reachable
  have valid : Safe (Voters_new sets) (fun _ => True) (fun voters _ => voters.Valid) {} :=
    Voters_new.safe fun _ => id
  let setup : Setup := ⟨me :: schedule.map (·.1), initial, valid.returned constructed⟩
  exact ⟨setup, .head _, Cluster.inv_after schedule fun _ mem => .tail _ (List.mem_map_of_mem mem)⟩

theorem agreement : Agreement := by
  intro c reachable index a b appliedA appliedB
  obtain ⟨_, -, w, inv⟩ := reachable.inv
  obtain ⟨_, _, committedA, positive, isA⟩ := inv.applied _ appliedA
  obtain ⟨_, _, committedB, -, isB⟩ := inv.applied _ appliedB
  have agree := inv.world.committedAgree committedA committedB (Int.le_refl _)
  exact toSpec_inj (by rw [← isA, ← isB, agree.same _ positive (Int.le_refl _)])

theorem inOrderDelivery : InOrderDelivery := by
  intro c reachable me node call output node' up allowed ran
  obtain ⟨_, known, w, inv⟩ := reachable.inv me
  obtain ⟨_, _, settled, pending⟩ := inv.servers me known
  obtain ⟨_, _, correct⟩ := (up ▸ pending).nextCall inv.world settled inv.sent allowed
  exact (correct.returned ran).1

theorem neverStuck : NeverStuck := fun _ reachable =>
  let ⟨_, _, _, inv⟩ := reachable.inv
  inv.stuck
