import ServerProof.Core.Handlers
import ServerProof.Kernel.Node
import ServerProof.Kernel.Requests
/-! # `Writes.java`: a write is done only if its entry is committed -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

theorem Writes_append.keeps {id deadline} :
    Keeps% e time first (Writes_append self id deadline) h := by
  begin_method
  rename Request => q
  subst id
  obtain ⟨n, is, fresh⟩ := S.fresh q ‹_› ‹_›
  have used := (S.undecided q ‹_›).1
  refine (S.erase q).toCoreInv.step run h.Guard (S.decide ‹_› is).toFieldsInv S.gated S.handedOut.1
    (Raft_propose.rules (S.erase q).toCoreInv S.leader fresh (S.nodeId ▸ ‹_›))
      fun _ _ _ _ _ _ _ mid => ?_
  dsimp only at mid
  proceed
  rename Pause _ => wrote
  replace wrote := wrote.1.1
  rw [S.term] at wrote
  exact ⟨_, run, { S with writes := forall_mem_snoc S.writes ⟨used, fun x same => by
    cases is.symm.trans same; exact ⟨nofun, wrote⟩⟩ }⟩

theorem Writes_completeCommitted.keeps : Keeps% e time first (Writes_completeCommitted self) h := by
  begin_loop
  have S' := S.allow (k.IsDone (idOf e.me) time)
  refine ⟨_, run.output (.complete (S.isOpen ‹_›)), { S' with
    writeReplies := forall_mem_snoc S'.writeReplies ((S.writes _ (nth_mem ‹_›)).imp ?_)
    writes := fun p mem => S.writes p (mem_of_mem_parts mem) }⟩
  rintro ⟨_, _ | _⟩ ⟨write, known⟩
  · contradiction
  · exact .inr (.write _ _ _ _ known (by heap) (by dsimp only [termAt_eq]; omega))

theorem Writes_abandonUpTo.keeps {n reason leader} :
    Keeps% e time first (Writes_abandonUpTo self n reason leader) h := by
  begin_loop
  exact ⟨_, run, { S with
    replies := forall_mem_snoc S.replies ((S.writes _ (nth_mem ‹_›)).imp fun _ _ => .inr (.inl rfl))
    writes := fun p mem => S.writes p (mem_of_mem_parts mem) }⟩
