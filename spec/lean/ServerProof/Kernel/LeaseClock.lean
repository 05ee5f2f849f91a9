import ServerProof.Kernel.Disk
/-! # `LeaseClock.java`: reading the clock, and persisting the longest promise -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

/-- The duration to persist covers new promises, and those from before the restart until they expire. -/
theorem LeaseClock_maxPromise.safe {Q} (post : ∀ p, (long : h.LeaseClock.duration ≤ p ∧
      p ≤ max h.LeaseClock.duration h.LeaseClock.promiseBeforeRestart ∧
      (h.LeaseClock.lastRead < h.LeaseClock.promiseBeforeRestart →
        h.LeaseClock.promiseBeforeRestart ≤ p)) → Q p h) :
    Safe (LeaseClock_maxPromise self) E Q h := by
  execute <;> exact post _ (by omega)

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- The rule `clock`: time passes, and the persisted duration changes only behind a fence. -/
theorem WeakInv.clock (S : WeakInv e h k)
    (run : Rules (idOf e.me) time first k) {now promise isDirty fenceNumber}
    (past : h.LeaseClock.lastRead ≤ now ∧ e.origin + now ≤ time) (clock)
    (long : h.LeaseClock.duration ≤ promise ∧
      promise ≤ max h.LeaseClock.duration h.LeaseClock.promiseBeforeRestart ∧
      (now < h.LeaseClock.promiseBeforeRestart → h.LeaseClock.promiseBeforeRestart ≤ promise))
    (how : promise = h.Disk.promise ∧ isDirty = h.Disk.isDirty ∧ fenceNumber = h.Disk.fenceNumber ∨
      isDirty = true ∧ fenceNumber = h.Disk.issuedNumber + 1) :
    ∃ dirty fence, Rules (idOf e.me) time first { k with now, promise, dirty, fence } ∧
      WeakInv e { h with
        clock, LeaseClock.lastRead := now, Disk := { h.Disk with promise, isDirty, fenceNumber } }
        { k with now, promise, dirty, fence } := by
  have := S.lease
  have := S.now
  have := S.promise
  have := S.sameOrigin
  have maxLease := S.maxLease
  replace maxLease := maxLease.imp_left fun _ => show promise ≤ Setup.maxLease by omega
  obtain ⟨_, rfl, rfl⟩ | ⟨rfl, rfl⟩ := how
  · exact ⟨_, _, run.read (.clock now promise (by unfold Local.Fenced; omega)),
      { S with maxLease, now := rfl, promise := rfl }⟩
  · exact ⟨_, _, run.fenced.read (.clock now promise (by dsimp only [Local.Fenced]; omega)),
      { S with maxLease, now := rfl, promise := rfl, gated := by simp [GateInv, S.gate] }⟩

/-- The reading that the next call gets is true, or at least not ahead if there are no leases. -/
def ClockInv (e : Caller) (time : Int) (clock : Option Int) : Prop :=
  ∃ now, clock = some now ∧ e.origin + now ≤ time ∧ (0 < e.duration → e.origin + now = time)

/-- Afterwards, a server with leases knows the true time. A call can read the clock only once. -/
theorem LeaseClock_read.safe {Q} (run : Rules (idOf e.me) time first k) (S : KernelInv e h k)
    (reading : ClockInv e time h.clock)
    (post : ∀ now disk k', Rules (idOf e.me) time first k' →
      KernelInv e { h with clock := none, LeaseClock.lastRead := now, Disk := disk } k' →
      HasLog% h k'.log →
      Pause (k'.known = k.known ∧ k'.duration ≤ k'.promise ∧
        (0 < k'.duration → k'.origin + k'.now = time)) →
      Q now { h with clock := none, LeaseClock.lastRead := now, Disk := disk }) :
    Safe (LeaseClock_read self) E Q h := by
  obtain ⟨now, is, past, exact⟩ := reading
  execute
  expose long how
  obtain ⟨_, _, run, L⟩ := S.toWeakInv.clock run ⟨by omega, past⟩ none long how
  have := S.lease
  have := S.sameOrigin
  have := S.sameDuration
  refine post _ _ _ run ⟨L, fun isOpen => S.caughtUp ⟨?_, isOpen.2⟩⟩ S.rep ⟨rfl, by dsimp only; omega⟩
  -- A new fence can only close the gate.
  have := S.gated.2.2
  have := isOpen.1
  dsimp only at this
  omega
