import ServerProof.Kernel.Admissions
import ServerProof.Kernel.Following
import ServerProof.Kernel.Leading
import ServerProof.Kernel.Reads
import ServerProof.Kernel.Votes
import ServerProof.Kernel.Writes
/-! # Each call of the policy keeps the kernel's invariant -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem ignored {α} {m : M α} {P : Heap → Prop} (spec : Runs m (fun _ => P) h) :
    Runs (ignore m) (fun _ => P) h :=
  wp_bind _ _ (spec.mono fun _ _ holds => by execute; exact holds)

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- A getter needs no case here, nor does a method whose `safe` lemma gives the invariant. -/
theorem KernelInv.policy (S : KernelInv e h k) (reading : ClockInv e time h.clock) {network}
    {call : PolicyCall} (genuine : ∀ b ∈ network, Genuine k.known b)
    (allowed : call.allowed Setup.names network) : Keeps% e time k call.run h := by
  have run : Rules (idOf e.me) time k k := .refl
  have ⟨packets, among⟩ := of_decide_eq_true allowed
  have sent (b) (mem : b ∈ call.packets) : Genuine k.known b :=
    (packets b mem).elim (genuine b) (by cases b <;> first | exact fun _ => trivial | nofun)
  clear allowed packets
  have rep := S.rep
  have afterPeek : KernelInv e { h with clock := none } k := { S with }
  have hasClock : ¬ h.clock = none := reading.elim fun _ is => by simp [is.1]
  cases call <;> dsimp only [PolicyCall.run] <;> apply ignored
  case Admissions_ask => exact Admissions_ask.keeps S run
  case Admissions_accept => exact Admissions_accept.keeps S run (sent _ (.head _))
  case Admissions_begin => exact Admissions_begin.keeps S run (sent _ (.head _))
  case Admissions_tryAdmit => exact Admissions_tryAdmit.keeps S run
  case Disk_trim => exact Disk_trim.keeps S run
  case Disk_stall => exact Disk_stall.keeps S run
  case Following_append => exact Following_append.keeps S run (sent _ (.head _))
  case Following_install =>
    unfold Java.Following_install
    exact Following_installStored.keeps S run (sent _ (.head _)).1
  case Following_useSnapshot =>
    unfold Java.Following_useSnapshot
    exact Following_installStored.keeps S run (sent _ (.head _))
  case Following_acknowledge => exact Following_acknowledge.keeps S run
  case Following_sendResponses => exact Following_sendResponses.keeps S run
  case Following_confirm => exact Following_confirm.keeps S run reading (sent _ (.head _))
  case Leading_sendEntries => exact Leading_sendEntries.keeps S run
  case Leading_count => exact Leading_count.keeps S run (sent _ (.head _))
  case Leading_changeVoters => exact Leading_changeVoters.keeps S run (among _ (.head _))
  case Leading_stepDown => exact Leading_stepDown.keeps S run
  case Leading_sendTimeoutNow => exact Leading_sendTimeoutNow.keeps S run
  case Node_addServer => exact Node_addServer.keeps S run
  case Outbox_sendHint => exact Outbox_sendHint.keeps S run
  case Outbox_dropPackets => exact Outbox_dropPackets.keeps S run
  case Reads_tryLease => exact Reads_tryLease.keeps S run reading
  case Reads_enqueue => exact Reads_enqueue.keeps S run
  case Reads_beginRound => exact Reads_beginRound.keeps S run
  case Reads_sendConfirm => exact Reads_sendConfirm.keeps S run
  case Reads_count => exact Reads_count.keeps S run (sent _ (.head _))
  case Reads_completeOldest => exact Reads_completeOldest.keeps S run
  case Reads_refuseRoundsUpTo => exact Reads_refuseRoundsUpTo.keeps S run
  case Reads_refuseQueued => exact Reads_refuseQueued.keeps S run
  case Requests_refuse => exact Requests_refuse.keeps S run
  case Requests_abandon => exact Requests_abandon.keeps S run
  case Requests_completeAdmin => exact Requests_completeAdmin.keeps S run
  case SnapshotStore_sendUse => exact SnapshotStore_sendUse.keeps S run
  case SnapshotStore_send => exact SnapshotStore_send.keeps S run
  case SnapshotStore_trimMemory => exact SnapshotStore_trimMemory.keeps S run
  case Votes_campaign =>
    exact Votes_campaign.keeps S run reading fun _ is => sent (.ofBodyTimeoutNow _) (is ▸ .head _)
  case Votes_vote => exact Votes_vote.keeps S run reading (sent _ (.head _))
  case Votes_count => exact Votes_count.keeps S run (sent _ (.head _))
  case Writes_append => exact Writes_append.keeps S run
  case Writes_completeCommitted => exact Writes_completeCommitted.keeps S run
  case Writes_abandonUpTo => exact Writes_abandonUpTo.keeps S run
  all_goals execute <;> exact ⟨_, ‹Rules ..›, by with_reducible assumption⟩
