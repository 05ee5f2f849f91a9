import ServerProof.Invariant.Tactics
/-! # `Outbox.java`: what the next `Effects` contain -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem Outbox_commit.safe {Q next}
    (post : Q () { h with
      Outbox.entries := h.Outbox.entries ++ next
      Outbox.durableCommitIndex := h.Outbox.durableCommitIndex + size next }) :
    Safe (Outbox_commit self next) E Q h := by
  execute
  · rwa [eq_singleton ‹_›]
  · exact post

theorem Outbox_copyPackets.safe {Q} (post : ∀ packets, packets ⊆ h.Outbox.packets → Q packets h) :
    Safe (Outbox_copyPackets self) E Q h := by
  execute <;> apply post <;> simp [nth_mem, *]

theorem Outbox_copyEntries.safe {Q} (post : Q h.Outbox.entries h) :
    Safe (Outbox_copyEntries self) E Q h := by
  execute
  · rwa [show h.Outbox.entries = [] by simpa [size] using ‹size _ = 0›] at post
  · rwa [eq_singleton (by omega)]
  · exact post

theorem Outbox_copyReplies.safe {Q}
    (post : ∀ replies, replies ⊆ h.Outbox.replies ++ h.Outbox.writeReplies → Q replies h) :
    Safe (Outbox_copyReplies self) E Q h := by
  execute <;> apply post <;> simp [nth_mem, *]

/-- The effects have all queued entries, and no packet or reply that was not queued. -/
theorem Outbox_take.safe {Q maySend}
    (post : ∀ sent rest entries replies,
      (facts : sent ⊆ h.Outbox.packets ∧ (maySend = false → sent = []) ∧
        rest ⊆ h.Outbox.packets ∧ entries = h.Outbox.entries ∧
        replies ⊆ h.Outbox.replies ++ h.Outbox.writeReplies) →
      Q ⟨sent, h.Outbox.restore, entries, h.Outbox.durableCommitIndex, replies⟩ { h with
        Outbox := { h.Outbox with
          packets := rest, entries := [], replies := [], writeReplies := [], restore := none
          appliedIndex := h.Outbox.durableCommitIndex } }) :
    Safe (Outbox_take self maySend) E Q h := by
  execute <;> refine post _ _ _ _ ?_ <;> clear post <;> simp_all

theorem Outbox_needsSnapshot.safe {Q name} (yes : Q true h)
    (no : (∀ r, h.Outbox.restore = some r ∨ h.Outbox.pendingRestore = some r → r.name ≠ name) →
      Q false h) :
    Safe (Outbox_needsSnapshot self name) E Q h := by
  have post (b : Bool) (is : b = false → _) : Q b h :=
    match b with | true => yes | false => no (is rfl)
  execute <;> apply post <;> clear post yes no <;> grind

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- Behind an open gate, a pending snapshot is durable, and replaces the queued entries. -/
theorem Outbox_releaseRestore.safe {Q} (run : Rules (idOf e.me) time first k) (S : WeakInv e h k)
    (isOpen : IsOpen h.Disk)
    (post : ∀ outbox restore commit entries,
      Rules (idOf e.me) time first { k with
        restore, pendingRestore := none, durableCommit := commit, entries } →
      WeakInv e { h with Outbox := outbox } { k with
        restore, pendingRestore := none, durableCommit := commit, entries } →
      Q () { h with Outbox := outbox }) : Safe (Outbox_releaseRestore self) E Q h := by
  have pending := S.pendingRestore
  execute
  rotate_left
  · replace pending : k.pendingRestore = none := by rwa [‹h.Outbox.pendingRestore = none›] at pending
    rw [← pending] at post
    exact post _ _ _ _ run S
  -- A restore is pending. The loop turns the replies to writes into `UNKNOWN`, which says nothing.
  rename Restore => next
  rename _ = some next => is
  rw [is] at pending ⊢
  refine wp_each_writing (fun replies => { h with Outbox := { h.Outbox with
      replies, restore := next, pendingRestore := none, entries := []
      durableCommitIndex := next.index } })
    (fun replies => ∀ r ∈ replies, About e.requests h.Requests.lastId r.request fun x =>
      k.answers (r.answer x) ∨ (r.answer x).SaysNothing) ⟨_, rfl, S.replies⟩
    (fun r mem _ _ old => ?_) fun _ _ replies => ?_ <;> execute
  · exact ⟨_, rfl, forall_mem_snoc old ((S.writeReplies r mem).imp fun _ _ => .inr (.inl rfl))⟩
  · exact post _ _ _ _ (run.output (.restore _ ⟨S.isOpen isOpen, pending⟩))
      { S with
        replies, writeReplies := nofun, restore := rfl, pendingRestore := rfl
        entries := rfl, durableCommit := rfl, restoreFile := is ▸ S.pendingFile, pendingFile := nofun }

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

theorem Outbox_sendHint.keeps {b} : Keeps% e time first (Outbox_sendHint self b) h := by
  begin_method <;> exact ⟨_, run, S.send (by cases b <;> first | exact trivial | contradiction)⟩

theorem Outbox_dropPackets.keeps : Keeps% e time first (Outbox_dropPackets self) h := by
  begin_method
  refine wp_each (fun _ _ h' => KernelInv e h' k) { S with packets := nofun } (fun _ b _ _ mem S' =>
    ?_) fun _ _ S => by proceed
  execute
  · exact S'.send (S.packets b mem.1)
  · exact S'
