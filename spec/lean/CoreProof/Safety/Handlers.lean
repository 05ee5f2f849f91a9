import CoreProof.Protocol.Elections
import CoreProof.Safety.Leader
import CoreProof.Safety.Follower
/-!
# Each handler takes moves of the Raft proof

There is one theorem per action of the spec. Each executes the handler, and shows for each path
that the final variables can be reached from those in the hypothesis `before`.
-/
namespace Java.Handles
open Jdk Tla
variable [Setup] {w : World} {me : Str} {dataIndex : Option Int} {self : Unit}

section
set_option hygiene false

/-- Names the premises of `Handles`, which the tactics below refer to. -/
macro "begin_handler" : tactic =>
  `(tactic| rintro h log _ rep ⟨rfl, nodeId, rfl, apart⟩ saved before)

/-- Closes a trivial goal or a path that throws, and reduces any other to its `Reaches` goal. -/
macro "end_path" : tactic => `(tactic| first
  | exact True.intro
  | show _ ∨ _
    first | exact .inl rfl | exact .inr ⟨‹_›, _, rfl⟩
  | apply Handled.intro
    case rep => (try dsimp only); with_reducible assumption
    case formed => exact ⟨rfl, nodeId, rfl, by first | exact apart | simp⟩
    case changed => first | exact .nothing saved | exact .append ‹_› | exact .suffix ‹_›
    try dsimp only [label_follower, label_leader, label_candidate, as_leader, as_candidate])

/-- Closes a `Reaches` goal if the path has changed nothing, or has taken a passive step. -/
macro "passive_step" : tactic => `(tactic| first
  | exact before
  | apply before.passive
    all_goals
      clear before rep
      try simp +contextual [or_imp, Genuine, put]
      all_goals grind [matchOf])
end

/-- Works backwards over what a leader has sent, committed and appended on this path. -/
macro "leader_steps" : tactic => `(tactic| repeat (
  first
    | apply Reaches.sendAppendEntries
      case sent => with_reducible assumption
    | apply Reaches.advanceCommitIndex
      case may => with_reducible assumption
    | apply Reaches.propose
      case spliced => with_reducible assumption
  case leads => first | assumption | rfl))

/-! ## Elections -/

theorem startElection : Handles w me dataIndex (Raft_startElection self) := by
  begin_handler
  execute
  · end_path
  refine wp_each_writing
    (fun outbox => { h with
      Raft.currentTerm := h.Raft.currentTerm + 1, Raft.votedFor := h.Raft.config.id
      Raft.heardInTime := true, Raft.outbox := outbox })
    (fun outbox => ∀ m ∈ outbox, m ∈ h.Raft.outbox ∨ ∃ peer, m = .ofRequestVote
      ⟨h.Raft.currentTerm + 1, h.Raft.config.id, peer, Len log, termOf log (Len log)⟩)
    ⟨_, rfl, fun _ => .inl⟩ (fun _ _ _ _ sent => ?_) fun _ _ sent => ?_
  · execute
    exact ⟨_, rfl, forall_mem_snoc sent (.inr ⟨_, rfl⟩)⟩
  execute <;> end_path <;> leader_steps
  · -- The only voter wins at once.
    rename Voters.Majority _ (contains _) => majority
    refine Reaches.becomeLeader (progress := default) ?_ rfl rep.voters majority ‹_›
    exact before.startElection (by simp) sent
  · exact before.startElection (by simp) sent

theorem handleRequestVote {m} (genuine : Genuine w (.ofRequestVote m)) :
    Handles w me dataIndex (Raft_handleRequestVote self m) := by
  begin_handler
  execute <;> first | contradiction | end_path
  all_goals apply before.handleRequestVote genuine
  all_goals
    clear before rep genuine apart nodeId saved
    grind

theorem handleRequestVoteResponse {m} (genuine : Genuine w (.ofRequestVoteResponse m))
    (mine : m.to = me) : Handles w me dataIndex (Raft_handleRequestVoteResponse self m) := by
  simp only [Genuine, mine] at genuine
  clear mine
  begin_handler
  execute <;> end_path <;> leader_steps
  all_goals
    try
      rename Voters.Majority _ (contains _) => majority
      refine Reaches.becomeLeader (progress := default) ?_ rfl rep.voters majority ‹_›
    passive_step

/-! ## Replication -/

theorem propose {value send} : Handles w me dataIndex (Raft_propose self value send) := by
  begin_handler
  execute <;> end_path <;> leader_steps <;> exact before

theorem changeVoters {next : Voters} (valid : next.Valid) :
    Handles w me dataIndex (Reconfiguration_changeVoters_2 self next) := by
  begin_handler
  execute <;> end_path
  leader_steps
  exact Reaches.changeVoters (by passive_step) ‹_› ‹_› rep.voters valid ‹_› (by omega) (by omega)

theorem handleAppendEntries {m} (genuine : Genuine w (.ofAppendEntries m)) :
    Handles w me dataIndex (Raft_handleAppendEntries self m) := by
  obtain ⟨source, leader, slice⟩ := genuine
  begin_handler
  execute <;> end_path
  all_goals first
    | rename ∀ source, Consistent _ _ _ source → _ => stored
      have stored := stored source ⟨slice, ‹_›, before.logMatching leader (Int.le_max_right ..) ‹_›⟩
      first
        | exact before.handleAppendEntries leader stored (.inl rfl) ‹_› (by dsimp only; omega)
        | exact before.handleAppendEntries leader stored.1 (.inr stored.2) ‹_›
            (by dsimp only; omega)
    | passive_step

theorem handleAppendEntriesResponse {m} (genuine : Genuine w (.ofAppendEntriesResponse m)) :
    Handles w me dataIndex (Raft_handleAppendEntriesResponse self m) := by
  simp only [Genuine] at genuine
  begin_handler
  execute <;> end_path <;> leader_steps
  all_goals
    try
      -- A leader commits its own removal, and steps down.
      rename MayCommit .. => may
      show Reaches _ _ _ _ _ "Follower" ..
      refine (Reaches.advanceCommitIndex (votes := []) ?_ rfl may).stepDown (Int.le_max_right ..)
    passive_step

/-- A snapshot acts like an AppendEntries with all entries up to its index. -/
theorem install {m} (genuine : Packet.Genuine w (.snapshot m)) :
    Handles w me (Call.receive (.snapshot m)).dataIndex (Compaction_install_2 self m) := by
  obtain ⟨source, leader, snapshot⟩ := genuine
  have range := snapshot.index
  begin_handler
  -- Stop each path at its call of `handleAppendEntries`.
  unfold Compaction_install_2
  generalize hidden : Raft_handleAppendEntries = handle
  execute <;> subst hidden
  · -- The term is stale.
    execute <;> first | omega | end_path <;> passive_step
  · end_path
  · -- The log already has the snapshot's last entry.
    have agree := before.logMatching leader (Int.le_max_right ..) ‹_› _ range.2
      (snapshot.term ▸ ‹HasTerm log ..›)
    execute <;> first | omega | contradiction | end_path
    exact before.handleAppendEntries leader agree (.inl rfl) ‹_› (by dsimp only [size_nil]; omega)
  · rename ∀ log', SnapshotOf log' _ → _ => installed
    rename ¬ Contradicts .. => checked
    rename ¬ HasTerm .. => lacks
    obtain ⟨log', agree, len, -⟩ := exists_spliced source m.snapshot.index [] range
      fun _ _ _ => trivial
    have len : Len log' = m.snapshot.index := by simpa using len
    have rep' := installed log' (snapshot.agree agree) (.inr ⟨lacks, len⟩)
    have has : HasTerm log' m.snapshot.index m.snapshot.index m.snapshot.term :=
      .inr ⟨by omega, rep'.snapshot.term.symm⟩
    have differs : ¬ Agree log source m.snapshot.index := fun same =>
      lacks (.inr ⟨same.left, (termOf_agree same).trans snapshot.term.symm⟩)
    -- The leader has all delivered entries, so the state machine cannot move backwards.
    have forward : h.RaftNode.handedOut < m.snapshot.index := Int.not_le.1 fun _ =>
      differs (before.leaderCompleteness leader ‹_› (by omega) range.2)
    execute <;> try first | omega | contradiction
    next invalid =>
      rcases invalid rfl with secondLeader | ⟨-, -, conflict⟩
      · exact (checked (.inl secondLeader)).elim
      · exact (conflict has).elim
    refine ⟨rep', ⟨rfl, nodeId, rfl, by simp⟩, .installed saved len rfl forward, ?_⟩
    exact before.handleAppendEntries leader agree.symm (.inr ⟨len, differs⟩) ‹_›
      (by dsimp only [size_nil]; omega)
