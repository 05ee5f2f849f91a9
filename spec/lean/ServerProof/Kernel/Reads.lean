import ServerProof.Core.Guard
import ServerProof.Kernel.LeaseClock
import ServerProof.Kernel.Requests
/-! # `Reads.java`: a read is done only under a lease, or after a confirmed round -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- Refusing a read is always safe. -/
theorem Reads_refuse.safe {Q reads reason leader} (S : KernelInv e h k)
    (areReads : ∀ q ∈ reads, About e.requests h.Requests.lastId (Request.id q) (·.command = none))
    (post : ∀ replies count,
      KernelInv e { h with Outbox.replies := replies, Reads.pendingCount := count } k →
      Q () { h with Outbox.replies := replies, Reads.pendingCount := count }) :
    Safe (Reads_refuse self reads reason leader) E Q h := by
  execute
  generalize h.Reads.pendingCount - _ = count
  refine wp_each_writing
    (fun replies => { h with Outbox.replies := replies, Reads.pendingCount := count })
    (fun replies => KernelInv e { h with Outbox.replies := replies } k) ⟨_, rfl, S⟩
    (fun q mem _ _ S => ?_) fun _ _ S => ?_ <;> execute
  · exact ⟨_, rfl, S.reply ((areReads q mem).imp fun _ is => .inr (.inr ⟨rfl, is⟩))⟩
  · exact post _ _ { S with }

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- The read is done by `IsDone.lease`, at a clock reading that this call has taken. -/
theorem Reads_tryLease.keeps {n} (reading : ClockInv e time h.clock) :
    Keeps% e time first (Reads_tryLease self n) h := by
  begin_method
  rename Request => q
  obtain ⟨-, -, timed⟩ := ‹Pause _›
  refine ⟨_, run.output (.complete (S.isOpen ‹_›)),
    ((S.erase q).allow _).reply ((S.undecided q ‹_›).imp ?_)⟩
  rintro ⟨x, _⟩ ⟨-, read⟩
  obtain ⟨rfl, known⟩ := read ‹_›
  rw [← show _ = h.Outbox.durableCommitIndex from S.durableCommit]
  exact .inl (.inr (.lease x (‹IsOpen _ → _› ‹_›) known (timed (by heap)) ‹_›
    (by rwa [S.now, S.lease.2.1])))

theorem Reads_enqueue.keeps {n} : Keeps% e time first (Reads_enqueue self n) h := by
  begin_method
  rename Request => q
  exact ⟨_, run, { S.erase q with
    queued := forall_mem_snoc S.queued ((S.undecided q ‹_›).imp fun _ is => is.2 ‹_›) }⟩

/-- The round serves only reads that were invoked before it began. -/
theorem Reads_beginRound.keeps {n} : Keeps% e time first (Reads_beginRound self n) h := by
  begin_method
  exact ⟨_, run.read (.beginRound (‹IsOpen _ → _› ‹_›)), { S with
    round := by heap, queued := nofun
    rounds := forall_mem_snoc
      (fun b mem q read => (S.rounds b mem q read).imp fun _ => .imp_right .inl)
      fun q mem => (S.queued q mem).imp fun _ => .imp_right fun _ => .inr (by heap) }⟩

theorem Reads_sendConfirm.keeps {peer} : Keeps% e time first (Reads_sendConfirm self peer) h := by
  begin_method
  exact ⟨_, run.read (.ask (idOf peer) (by heap)), (S.learn _).send ⟨idOf e.me, idOf peer, by heap⟩⟩

/-- The highest round and the latest promise of each peer come from its responses in this term. -/
theorem Reads_count.keeps {m} (sent : Genuine k.known (.ofBodyConfirmResponse m)) :
    Keeps% e time first (Reads_count self m) h := by
  obtain ⟨_, _, _, sent⟩ := sent
  begin_method
  have old := S.heardInv m.message.from
  rw [show k.term = m.message.term by heap] at old
  refine ⟨_, run, { S with heard := forall_put S.heard ⟨?_, ?_⟩ }⟩ <;> dsimp only <;>
    rw [Int.max_def] <;> split
  all_goals first | exact old.1 | exact old.2 | exact .inr ⟨_, _, sent, rfl, Int.le_refl _⟩

/-- The reads are done by `IsDone.round`, since a quorum has confirmed their round. -/
theorem Reads_completeOldest.keeps : Keeps% e time first (Reads_completeOldest self) h := by
  begin_method
  have batch := S.rounds _ (nth_mem ‹_›)
  rw [‹Round.term _ = k.term›] at batch
  rw [← S.durableCommit]
  -- The rule `complete` allows all answers at once. The loop then queues one for each read.
  refine wp_each (fun _ _ h' => h'.Requests = h.Requests ∧
      KernelInv e h' { k with answers := fun a => k.answers a ∨ k.IsDone (idOf e.me) time a })
    ⟨rfl, { S.allow (k.IsDone (idOf e.me) time) with
      rounds := fun b mem => S.rounds b (mem_of_mem_parts mem) }⟩
    (fun _ q _ h' mem ⟨same, S⟩ => ?_) fun _ _ ⟨_, S'⟩ => ?_ <;> execute
  · refine ⟨same, S.reply (same ▸ (batch q mem.1).imp ?_)⟩
    rintro ⟨x, _⟩ ⟨rfl, begun⟩
    exact .inl (.inr (.round x _ _ ‹_› begun ‹_›))
  · exact ⟨_, run.output (.complete (S.isOpen ‹_›)), S'⟩

theorem Reads_refuseRoundsUpTo.keeps {n reason leader} :
    Keeps% e time first (Reads_refuseRoundsUpTo self n reason leader) h := by
  begin_loop
  · exact fun q mem => (S.rounds _ (nth_mem ‹_›) q mem).imp fun _ => And.left
  · exact ⟨_, run, { S with rounds := fun b mem => S.rounds b (mem_of_mem_parts mem) }⟩

theorem Reads_refuseQueued.keeps {reason leader} :
    Keeps% e time first (Reads_refuseQueued self reason leader) h := by
  begin_method
  · exact fun q mem => (S.queued q mem).imp fun _ => And.left
  · exact ⟨_, run, { S with queued := nofun }⟩
