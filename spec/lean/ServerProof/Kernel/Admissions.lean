import ServerProof.Invariant.Tactics
/-! # `Admissions.java`: rejoining after disk loss follows the rules -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- The request tells the truth about how many disks the server has lost. -/
theorem Admissions_ask.keeps {n peer} : Keeps% e time first (Admissions_ask self n peer) h := by
  begin_method
  exact ⟨_, run.output (.notice _ .rejoins),
    (S.learn _).send (.inr (by dsimp only; rw [S.nodeId, (S.rejoinId _ ‹_›).1]))⟩

/-- The barrier comes from an admission for this server and this rejoin ID. -/
theorem Admissions_accept.keeps {m} (sent : Genuine k.known (.ofBodyAdmit m)) :
    Keeps% e time first (Admissions_accept self m) h := by
  begin_method
  refine ⟨_, run, { S with rejoinId := fun x is => ⟨(S.rejoinId x is).1, fun _ => ?_⟩ }⟩
  cases Eq.trans ‹some m.rejoinId = _› is
  exact Eq.trans ‹m.to = _› S.nodeId ▸ sent

/-- The leader notes a barrier just beyond its log, and the time at which its lease ends. -/
theorem Admissions_begin.keeps {m} (sent : Genuine k.known (.ofBodyRejoin m)) :
    Keeps% e time first (Admissions_begin self m) h := by
  begin_method
  exact ⟨_, run.leader (.barrier _ _ sent (by heap)),
    { S.learn _ with admissions := forall_put (S.learn _).admissions (by heap) }⟩

/-- The method's conditions are the premises of the rule `grant`. -/
theorem Admissions_tryAdmit.keeps {peer} : Keeps% e time first (Admissions_tryAdmit self peer) h := by
  begin_method
  exact ⟨_, run.leader (.grant _ (S.admissions peer _ ‹_›) (by heap)),
    (S.learn _).send ⟨_, _, .inr rfl⟩⟩
