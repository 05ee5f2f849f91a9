import ServerProof.Invariant.Tactics
/-! # `Disk.java`: the gate, and the snapshots that recovery needs -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem Disk_requiredNumber.safe {Q}
    (post : Q (if h.Disk.isDirty then h.Disk.issuedNumber + 1 else h.Disk.issuedNumber) h) :
    Safe (Disk_requiredNumber self) E Q h := by
  execute <;> simp_all

theorem Disk_isGateOpen.safe {Q} (yes : IsOpen h.Disk → Q true h) (no : ¬ IsOpen h.Disk → Q false h) :
    Safe (Disk_isGateOpen self) E Q h := by
  execute <;> cases _ : h.Disk.isStalled <;> grind

/-- A new lease duration is a fence. -/
theorem Disk_setPromise.safe {Q promise}
    (post : ∀ isDirty fenceNumber, (how : promise = h.Disk.promise ∧ isDirty = h.Disk.isDirty ∧
      fenceNumber = h.Disk.fenceNumber ∨
      isDirty = true ∧ fenceNumber = h.Disk.issuedNumber + 1) →
      Q () { h with Disk := { h.Disk with promise, isDirty, fenceNumber } }) :
    Safe (Disk_setPromise self promise) E Q h := by
  execute
  · exact post _ _ (.inr ⟨rfl, rfl⟩)
  · subst promise
    exact post _ _ (.inl ⟨rfl, rfl, rfl⟩)

/-- A snapshot is unneeded only if none of the durable, issued and next writes names it. -/
theorem Disk_needsSnapshot.safe {Q name} (yes : Q true h)
    (no : h.Disk.snapshot.name ≠ some name ∧ h.Disk.issuedSnapshot.name ≠ some name ∧
      h.Disk.durableSnapshot.name ≠ some name → Q false h) :
    Safe (Disk_needsSnapshot self name) E Q h := by
  have post (b : Bool) (is : b = false → _) : Q b h :=
    match b with | true => yes | false => no (is rfl)
  execute <;> apply post <;> clear post yes no <;> grind

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

theorem Disk_trim.keeps {n} : Keeps% e time first (Disk_trim self n) h := by
  begin_method
  exact ⟨_, run, { S with compacted := ‹_› }⟩

theorem Disk_stall.keeps : Keeps% e time first (Disk_stall self) h := by
  begin_method
  exact ⟨_, run, { S with caughtUp := fun isOpen => nomatch isOpen.2 }⟩
