import CoreProof.Protocol.Replication
import CoreProof.Safety.Frames
import CoreProof.Shared.Log
import CoreProof.Shared.Voters
/-! # How a leader in `Raft.java` starts its term, commits and sends -/
namespace Java
open Jdk Tla
variable [Setup] {log : Log} {E : Heap → Prop} {h : Heap} {self : Unit} {leader : Leader}

theorem Raft_advanceCommitIndex.safe {Q} (rep : HasLog% h log)
    (post : ∀ commit,
      MayCommit h.Raft.config.id h.Raft.currentTerm (h.mapsProgress.cells leader.progress) log
        h.Raft.commitIndex commit →
      Q () { h with Raft.commitIndex := commit }) :
    Safe (Raft_advanceCommitIndex self leader) E Q h := by
  execute
  refine ⟨fun x =>
      if x = h.Raft.config.id then Len log else matchOf (h.mapsProgress.cells leader.progress x),
    fun x => ?_, fun index majority => ?_⟩
  · clear post
    execute <;> simp_all [matchOf]
  · execute <;> first
      | exact post _ (.inl rfl)
      | refine post _ (.inr ⟨_, _, rep.voters, ‹_›, by omega, majority.mono fun x => ?_⟩)
        by_cases x = h.Raft.config.id <;> simp [*]

theorem Raft_sendAppendEntries.safe {Q peer} (rep : HasLog% h log)
    (post : ∀ outbox, SendsSlices h.Raft.currentTerm log h.Raft.commitIndex h.Raft.outbox outbox →
      Q () { h with Raft.outbox := outbox }) :
    Safe (Raft_sendAppendEntries self leader peer) E Q h := by
  have := rep.bounds
  execute
  all_goals
    refine post _ (forall_mem_snoc (fun _ => .inl) (.inr ⟨_, rfl, rfl, ?_, Segment.shift ‹_›, ?_⟩))
    all_goals dsimp only; omega

theorem Raft_sendMissingEntries.safe {Q} (rep : HasLog% h log)
    (post : ∀ outbox, SendsSlices h.Raft.currentTerm log h.Raft.commitIndex h.Raft.outbox outbox →
      Q () { h with Raft.outbox := outbox }) :
    Safe (Raft_sendMissingEntries self leader) E Q h := by
  execute
  refine wp_each_writing (fun outbox => { h with Raft.outbox := outbox })
    (SendsSlices h.Raft.currentTerm log h.Raft.commitIndex h.Raft.outbox)
    ⟨_, rfl, fun _ => .inl⟩ (fun _ _ _ _ sent => ?_) fun _ _ sent => ?_
  · execute
    next more => exact ⟨_, rfl, fun m mem => (more m mem).elim (sent m) .inr⟩
  · execute
    exact post _ sent
