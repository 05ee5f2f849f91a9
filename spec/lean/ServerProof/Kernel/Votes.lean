import ServerProof.Core.Guard
import ServerProof.Kernel.Node
import ServerProof.Kernel.LeaseClock
/-! # `Votes.java`: campaigning, voting and counting follow the rules -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

attribute [local simp] Message.isRequestVote Message.isRequestVoteResponse Message.isAppendEntries
  Message.isAppendEntriesResponse

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- A server campaigns only if no promise binds it, and its requests describe its true log. -/
theorem Votes_campaign.keeps (reading : ClockInv e time h.clock)
    {order : Option BodyTimeoutNow} {peers}
    (sent : ∀ m, order = some m → k.known (.released m.term)) :
    Keeps% e time first (Votes_campaign self order peers) h := by
  begin_method
  -- Only a TimeoutNow of this term lets the server claim that the lease was released.
  all_goals
    rename Pause (_ = k.known ∧ _) => same
    have released (is : Decidable.decide (order ≠ none) = true) :
        k.known (.released h.Raft.currentTerm) := by
      first | exact (of_decide_eq_true is ‹_›).elim | exact ‹BodyTimeoutNow.term _ = _› ▸ sent _ ‹_›
    rw [← same.1.1] at released
    try (show _ ∧ _; exact ⟨rfl, released⟩)
  -- Each request that the loop sends is backed by the server's own vote.
  all_goals
    rename Local => k'
    rename Pause _ => result
    obtain ⟨⟨term, voted⟩, more⟩ := result
    refine wp_each (fun _ _ h => KernelInv e h k') S (fun _ _ _ _ _ S => ?_) fun _ _ S => by proceed
    execute
    refine S.send ⟨fun is => ?_, by rwa [S.nodeId, ← S.term]⟩
    simpa [← S.term, term] using more (released is)

/-- A granted vote was recorded by the core, and its response waits for a fence. -/
theorem Votes_vote.keeps (reading : ClockInv e time h.clock) {m}
    (sent : Genuine k.known (.ofBodyVote m)) :
    Keeps% e time first (Votes_vote self m) h := by
  begin_method <;> rename Pause _ => result <;> first
    | (show _ ∧ _; exact ⟨rfl, by rw [result.1.1]; exact sent⟩)
    | (refine ⟨_, run, ?_⟩; with_reducible exact S.fence)
    | obtain ⟨⟨_, is, voted⟩, -⟩ := result
      refine ⟨_, run, S.fence.send ?_⟩
      rw [is]
      exact fun yes => ⟨_, voted yes, by rintro _ ⟨⟩ <;> rfl⟩

/-- After a disk loss, a vote counts only if it was cast for the candidate's present log. -/
theorem Votes_count.keeps {m} (sent : Genuine k.known (.ofBodyVoteResponse m)) :
    Keeps% e time first (Votes_count self m) h := by
  begin_method
  all_goals
    refine S.step run (Raft_handleRequestVoteResponse.rules S.toCoreInv (m := m.message)
      (S.member ‹_›) fun yes => ?_) (by intros; proceed)
    obtain ⟨q, voted, named⟩ := sent yes
    refine ⟨q, by rwa [← S.nodeId, ← ‹m.message.to = h.RaftNode.config.id›], ?_⟩
    -- The server has never lost a disk, or the vote names its log, or it is no vote.
    first
      | exact .inl (S.hasRejoined ‹_›)
      | exact .inr (named ⟨_, _⟩ (Eq.symm ‹_›))
      | cases yes.symm.trans ‹_ = false›
