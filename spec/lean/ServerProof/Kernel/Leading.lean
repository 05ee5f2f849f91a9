import ServerProof.Core.Handlers
import ServerProof.Kernel.Node
/-! # `Leading.java`: replication, membership changes and leadership transfer follow the rules -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

attribute [local simp] Message.isRequestVote Message.isRequestVoteResponse Message.isAppendEntries
  Message.isAppendEntriesResponse

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- The packet has a part of the leader's log, and at most its durable commit index. -/
theorem Leading_sendEntries.keeps {peer prev last a b} :
    Keeps% e time first (Leading_sendEntries self peer prev last a b) h := by
  have := S.rep.bounds
  begin_method
  exact ⟨_, run.output
    (.notice _ (.entries (min h.Raft.commitIndex h.Outbox.durableCommitIndex) (by heap) (by heap))),
    (S.learn _).send ⟨k.log, by heap, Segment.shift ‹_›, by dsimp only; omega⟩⟩

/-- The core counts an acknowledgement that its sender has really made. -/
theorem Leading_count.keeps {m} (sent : Genuine k.known (.ofBodyAppendResponse m)) :
    Keeps% e time first (Leading_count self m) h := by
  begin_method <;> exact S.step run
    (Raft_handleAppendEntriesResponse.rules S.toCoreInv (S.member ‹_›) sent) (by intros; proceed)

theorem Leading_changeVoters.keeps {next : Voters} (among : next.Among Setup.names) :
    Keeps% e time first (Leading_changeVoters self next) h := by
  begin_method
  exact S.step run (Reconfiguration_changeVoters.rules S.toCoreInv S.leader among) (by intros; proceed)

/-- Stepping down is a fence, because the core may have committed entries that this disk lacks. -/
theorem Leading_stepDown.keeps : Keeps% e time first (Leading_stepDown self) h := by
  begin_method
  exact ⟨_, (run.disk .fence).election (.stepDown 0 (.inr ⟨rfl, Int.le_refl _⟩) fun _ =>
    .inl (Int.le_refl _)), { S.fence with
    role := rfl, commit := rfl, counted := .follower, wiped := fun is => ⟨rfl, (S.wiped is).2⟩
    handedOut := ⟨S.handedOut.1, S.handedOut.1 ▸ Int.le_trans rep.bounds.1 S.base⟩
    gated := by have := S.gated; have := S.issuedNumber; unfold GateInv at *; grind }⟩

theorem Leading_releaseLease.safe {Q}
    (post : ∀ h k, Rules (idOf e.me) time first k → KernelInv e h k → Q () h) :
    Safe (Leading_releaseLease self) E Q h := by
  execute
  · exact post _ _ (run.read (.release (by heap)))
      { S.learn (.released k.term) with releasedTerm := S.term, released := fun _ => by heap }
  · exact post _ _ run S

/-- A TimeoutNow is sent only for a term whose lease was released. -/
theorem Leading_sendTimeoutNow.keeps {peer} :
    Keeps% e time first (Leading_sendTimeoutNow self peer) h := by
  begin_method
  exact ⟨_, run, S.send (S.released ‹_›)⟩
