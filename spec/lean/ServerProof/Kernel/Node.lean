import ServerProof.Core.RaftNode
import ServerProof.Kernel.Disk
import ServerProof.Kernel.Outbox
/-! # `Node.java`: after each step of the core, the disk and the outbox catch up with the rules -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

theorem Node_lastEntry.safe {Q log} (rep : HasLog% h log)
    (post : Q ⟨Len log, termOf log (Len log)⟩ h) :
    Safe (Node_lastEntry self) E Q h := by
  have := rep.bounds
  execute
  rename Int => term
  rwa [show term = termOf log (Len log) by omega]

/-- Restores the full invariant: with an open gate, all that is committed and durable is released. -/
theorem Node_advanceDurableCommit.keeps {Q} (S : WeakInv e h k) (run : Rules (idOf e.me) time first k)
    (post : ∀ outbox k', Rules (idOf e.me) time first k' → KernelInv e { h with Outbox := outbox } k' →
      (k'.term, k'.log, k'.known, k'.matched) = (k.term, k.log, k.known, k.matched) →
      Q () { h with Outbox := outbox }) : Pause (Safe (Node_advanceDurableCommit self) E Q h) := by
  have rep := S.rep
  have := S.handedOut
  have := S.gate
  constructor
  execute
  rotate_right
  · -- The gate is closed.
    exact post _ _ run ⟨S, (absurd · ‹_›)⟩ rfl
  all_goals
    rename WeakInv .. => S
    rename Rules .. => run
    obtain rfl : _ = Outbox_Fields.durableCommitIndex _ := S.durableCommit
  rotate_left
  · -- Nothing new is both committed and durable.
    exact post _ _ run ⟨S, fun _ => by dsimp only; omega⟩ rfl
  -- The released entries are the next part of the log.
  rename List Entry => new
  rename Segment .. => segment
  refine post _ _ (run.output (.advance (_ + size new) (new.map (·.command))
    ⟨by rw [List.length_map]; rfl, fun n lt => ?_⟩ ⟨S.isOpen ‹_›, rfl, by dsimp only; omega⟩))
    { S with
      durableCommit := rfl, caughtUp := fun _ => by dsimp only; omega
      entries := by rw [List.map_append]; exact congrArg (· ++ _) S.entries } rfl
  rw [List.length_map] at lt
  rw [List.getElem_map, ← nth_eq lt]
  exact (segment.shift n (by omega) (Int.ofNat_lt.2 lt)).command.symm

/-- Stops `execute`, so that the caller can supply the weak invariant to the lemma above. -/
theorem Node_advanceDurableCommit.safe {Q}
    (later : Pause (Safe (Node_advanceDurableCommit self) E Q h)) :
    Safe (Node_advanceDurableCommit self) E Q h := later.1

/-- Ends a step of the core, by raising the fences that the rules raised before it. -/
theorem Node_afterStep.safe {Q R r sent} (mid : MidStep e time first R sent h)
    (post : ∀ disk outbox k, Rules (idOf e.me) time first k →
      KernelInv e { h with Disk := disk, Outbox := outbox } k →
      HasLog% h k.log → Pause (R k.term k.log k.known k.matched sent) →
      Q r { h with Disk := disk, Outbox := outbox }) :
    Safe (Node_afterStep self r) E Q h := by
  obtain @⟨old, k, run, core, others, noted, gated, result⟩ := mid
  -- Only the gate is missing from the invariant. Each path marks the disk as the journal says.
  have weak (isDirty fenceNumber)
      (gated : GateInv { h.Disk with isDirty, fenceNumber } k.dirty k.fence) :
      WeakInv e { h with Disk := { h.Disk with isDirty, fenceNumber } }
        { k with handedOut := max k.handedOut k.commit } :=
    ⟨{ core with }, { others with }, gated, noted.2.1.symm, Int.le_max_right ..⟩
  have := others.issuedNumber
  execute
  all_goals
    refine Node_advanceDurableCommit.keeps
      (weak _ _ (by clear weak post; unfold GateInv JournalCovers at *; grind))
      (run.output .handOut) fun _ k' run S same => ?_
    simp only [Prod.mk.injEq] at same
    execute
    exact post _ _ k' run S S.rep ⟨by simpa only [same]⟩

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- No rule is needed, because a new peer has acknowledged nothing. -/
theorem Node_addServer.keeps {larger} : Keeps% e time first (Node_addServer self larger) h := by
  begin_method <;> have id := Eq.trans ‹larger.id = _› S.nodeId
  · refine ⟨_, run, { S with
      id, nodeId := id
      counted := ⟨S.counted.1, fun leads => (S.counted.2 leads).imp_right fun acks x => ?_⟩ }⟩
    simp only [cells_set, if_true, put]
    split
    · simp [matchOf]
    · exact acks x
  · exact ⟨_, run, { S with id, nodeId := id }⟩
