import Proof.Shared
/-! # Each behavior of `Raft.tla` is a run -/
namespace Tla.OfRaft
variable [Constants] {σ σ' : State} {i : ServerId} {m : Message} {l : Log} {servers : Set ServerId}

/-- The quorums are the majorities of all servers, and no entry is a configuration. -/
scoped instance quorums : Quorums where
  IsConfig _ := False
  initial := NoOp
  Quorum _ s := ∃ servers, Raft!IsMajority servers ∧ ∀ j ∈ servers, s j
  mono quorum more := by grind
  meet _ _ _ := fun ⟨a, majorityA, inA⟩ ⟨b, majorityB, inB⟩ => by
    have ⟨j, ofA, ofB⟩ := majorities_meet (a := a) (b := b) (c := Server) (by simp) (by simp)
      (by grind [Raft!IsMajority, Int.fdiv_eq_ediv_of_nonneg])
    exact ⟨j, inA j ofA, inB j ofB⟩
  noValue := False.elim

theorem majority_mono {more} (majority : Raft!IsMajority servers) (sub : ∀ j ∈ servers, j ∈ more) :
    Raft!IsMajority more := by
  grind [Raft!IsMajority, cardinality_mono sub]

theorem decides {s} (majority : Raft!IsMajority servers) (sub : ∀ j ∈ servers, s j) :
    Decides l (Len l) s :=
  ⟨0, ⟨Int.le_refl _, len_nonneg l, .inl rfl, fun _ _ _ => id⟩, servers, majority, sub⟩

theorem hasQuorum {more} (majority : Raft!IsMajority servers) (sub : ∀ j ∈ servers, j ∈ more) :
    HasQuorum l more := decides majority sub
grind_pattern hasQuorum => Raft!IsMajority servers, HasQuorum l more

theorem leaderCommit (σ : State) (i t l matched) :
    MayCommit i t l matched (σ.commitIndex i) (Raft!LeaderCommit σ i t l matched) := by
  generalize is : Raft!LeaderCommit σ i t l matched = commit
  unfold Raft!LeaderCommit at is
  dsimp only at is
  split at is
  next => exact .inl is.symm
  next some =>
    obtain ⟨_, member⟩ := Set.exists_mem some
    have committable := (choose_greatest (Len l) is member (by simp +contextual) (by simp)).1
    clear is member some
    simp only [Set.mem_filter, Set.mem_range, AsRecord] at committable
    paths
    exact .inr ⟨by omega, by omega, ‹_›, decides ‹_› (by simp; grind)⟩
grind_pattern leaderCommit => Raft!LeaderCommit σ i t l matched

theorem startElection (step : Raft!StartElection σ σ' i) : Steps σ σ' := by
  suffices does : Does σ σ' i (StartsElection i) from ⟨_, does.imp .startsElection⟩
  by_paths step σ'

theorem handleRequestVoteResponse (step : Raft!HandleRequestVoteResponse σ σ' m.to m)
    (sent : m ∈ σ.messages) (type : m.type = "RequestVoteResponse") : Steps σ σ' := by
  suffices does : Does σ σ' m.to fun n n' new => Yields n n' new ∨ CountsVote m.to m n n' new from
    ⟨_, does.imp (·.elim .yields (.countsVote ⟨sent, rfl, type⟩))⟩
  by_paths step σ'

theorem propose {value} (step : Raft!Propose σ σ' i value) (known : value ∈ Value) :
    Steps σ σ' := by
  suffices does : Does σ σ' i (Appends i value) from ⟨_, does.imp (.appends (.inl known))⟩
  by_paths step σ'

theorem handleAppendEntriesResponse (step : Raft!HandleAppendEntriesResponse σ σ' m.to m)
    (sent : m ∈ σ.messages) (type : m.type = "AppendEntriesResponse") : Steps σ σ' := by
  suffices does : Does σ σ' m.to fun n n' new => Yields n n' new ∨ CountsAck m.to m n n' new from
    ⟨_, does.imp (·.elim .yields (.countsAck ⟨sent, rfl, type⟩))⟩
  by_paths step σ'

theorem next (step : Raft!Next σ σ') (known : ∀ m ∈ σ.messages, HasKnownType m) : Steps σ σ' := by
  simp only [Raft!Next, Raft!Receive, AsRecord, Set.mem_range] at step
  paths
  all_goals grind [HasKnownType, → startElection, → handleRequestVote, → handleRequestVoteResponse,
    → propose, → sendAppendEntries, → handleAppendEntries, → handleAppendEntriesResponse, → restart]
