import ServerProof.Core.Handlers
import ServerProof.Kernel.Node
import ServerProof.Kernel.Requests
/-! # `Writes.java`: a write is done only if its entry is committed -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- The check is skipped only for a configuration that has passed it. -/
theorem Writes_requireVoter.safe {Q} (S : KernelInv e h k)
    (post : ∀ checked, KernelInv e { h with Writes.checkedVoters := checked } k →
      (voter : ∃ set ∈ h.Log.configuration.voters.sets, e.me ∈ set) →
      Q () { h with Writes.checkedVoters := checked }) :
    Safe (Writes_requireVoter self) E Q h := by
  execute
  · have voter : ∃ set ∈ h.Log.configuration.voters.sets, e.me ∈ set := S.nodeId ▸ ‹_›
    exact post _ { S with checkedVoters := by rintro _ ⟨⟩; exact voter } voter
  · exact post _ S (S.checkedVoters _ (Eq.symm ‹_›))

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- The write leaves the undecided requests as it enters the log, so it is appended at most once. -/
theorem Writes_append.keeps {id deadline} :
    Keeps% e time first (Writes_append self id deadline) h := by
  begin_method
  rename Request => q
  expose voter
  subst id
  obtain ⟨n, is, fresh⟩ := S.fresh q ‹_› ‹_›
  have used := (S.undecided q ‹_›).1
  refine (S.erase q).toCoreInv.step run h.Guard (S.decide ‹_› is).toFieldsInv S.gated S.handedOut.1
    (Raft_propose.rules (S.erase q).toCoreInv S.leader fresh voter) ?_
  intros
  rename MidStep .. => mid
  dsimp only at mid
  proceed
  -- The pending write remembers the term and index that the core has given it.
  rename Pause _ => wrote
  replace wrote := wrote.1.1
  rw [S.term] at wrote
  exact ⟨_, run, { S with writes := forall_mem_snoc S.writes ⟨used, fun x same => by
    cases is.symm.trans same; exact ⟨nofun, wrote⟩⟩ }⟩

/-- A write is done by `IsDone.write`: the entry at its index is released, and still has its term. -/
theorem Writes_completeCommitted.keeps : Keeps% e time first (Writes_completeCommitted self) h := by
  begin_loop
  have S' := S.allow (k.IsDone (idOf e.me) time)
  refine ⟨_, run.output (.complete (S.isOpen ‹_›)), { S' with
    writeReplies := forall_mem_snoc S'.writeReplies ((S.writes _ (nth_mem ‹_›)).imp ?_)
    writes := fun p mem => S.writes p (mem_of_mem_parts mem) }⟩
  rintro ⟨_, _ | _⟩ ⟨write, known⟩
  · contradiction
  · exact .inr (.write _ _ _ _ known (by heap) (by dsimp only [termAt_eq]; omega))

/-- `UNKNOWN` promises nothing, so no rule is needed. -/
theorem Writes_abandonUpTo.keeps {n reason leader} :
    Keeps% e time first (Writes_abandonUpTo self n reason leader) h := by
  begin_loop
  exact ⟨_, run, { S with
    replies := forall_mem_snoc S.replies ((S.writes _ (nth_mem ‹_›)).imp fun _ _ => .inr (.inl rfl))
    writes := fun p mem => S.writes p (mem_of_mem_parts mem) }⟩
