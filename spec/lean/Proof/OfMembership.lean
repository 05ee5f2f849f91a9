import Proof.Configurations
import Proof.Shared
/-! # Each behavior of `RaftMembership.tla` is a run -/
namespace Tla.OfMembership
set_option linter.unusedSectionVars false
variable [Constants]

/-- What the proof needs of the ASSUMEs `VotersExist` and `ConfigurationsAreNoValues`. -/
class Proper : Prop where
  initial : ¬ Initial = .of []
  voters : ∀ config ∈ Configurations, ¬ config = .of []
  noValue : ∀ config ∈ Configurations, ¬ (.of config ∈ Value ∨ .of config = NoOp)

variable [Proper] {σ σ' : State} {i : ServerId} {m : Message} {l : Log} {servers : Set ServerId}

scoped instance quorums : Quorums where
  IsConfig := InConfigurations
  initial := Initial
  Quorum value s :=
    ∃ servers, RaftMembership!IsQuorum (AsConfiguration value) servers ∧ ∀ j ∈ servers, s j
  mono quorum more := by grind
  meet {value} known _ _ := fun ⟨_, quorumA, inA⟩ ⟨_, quorumB, inB⟩ => by
    have nonempty : ¬ AsConfiguration value = .of [] := by
      rcases known with rfl | ⟨config, member, rfl⟩
      · exact Proper.initial
      · exact Proper.voters config member
    exact (quorums_meet nonempty quorumA quorumB).imp fun j => .imp (inA j) (inB j)
  noValue := fun ⟨config, member, is⟩ => is ▸ Proper.noValue config member

/-- If two quorums did not meet, the first would be a side that `Overlap` excludes. -/
theorem overlap {a b : ValueId}
    (h : RaftMembership!Overlap (AsConfiguration a) (AsConfiguration b)) : Overlap a b :=
  fun _ _ ⟨side, quorumA, _⟩ ⟨_, quorumB, _⟩ => Classical.byContradiction fun _ =>
    h side (by simp [RaftMembership!Sides]) ⟨quorumA, quorum_mono quorumB (by grind)⟩

theorem lastConfig (l : Log) : Last l (Len l) (RaftMembership!LastConfig l) := by
  obtain ⟨is, greatest⟩ := lastConfig_spec l
  have := len_nonneg l
  refine ⟨by omega, by omega, is.imp_right (·.2.2), fun q _ le config => ?_⟩
  have := greatest q (by omega) le config
  omega

theorem decides {s} (quorum : RaftMembership!IsQuorum (RaftMembership!Config l) servers)
    (sub : ∀ j ∈ servers, s j) : Decides l (Len l) s := ⟨_, lastConfig l, servers, quorum, sub⟩

theorem hasQuorum {more} (quorum : RaftMembership!IsQuorum (RaftMembership!Config l) servers)
    (sub : ∀ j ∈ servers, j ∈ more) : HasQuorum l more := decides quorum sub
grind_pattern hasQuorum =>
  RaftMembership!IsQuorum (RaftMembership!Config l) servers, HasQuorum l more

theorem leaderCommit (σ : State) (i t l matched) :
    MayCommit i t l matched (σ.commitIndex i) (RaftMembership!LeaderCommit σ i t l matched) := by
  generalize is : RaftMembership!LeaderCommit σ i t l matched = commit
  unfold RaftMembership!LeaderCommit at is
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
grind_pattern leaderCommit => RaftMembership!LeaderCommit σ i t l matched

theorem startElection (step : RaftMembership!StartElection σ σ' i) : Steps σ σ' := by
  suffices does : Does σ σ' i (StartsElection i) from ⟨_, does.imp .startsElection⟩
  by_paths step σ'

theorem handleRequestVoteResponse (step : RaftMembership!HandleRequestVoteResponse σ σ' m.to m)
    (sent : m ∈ σ.messages) (type : m.type = "RequestVoteResponse") : Steps σ σ' := by
  suffices does : Does σ σ' m.to fun n n' new => Yields n n' new ∨ CountsVote m.to m n n' new from
    ⟨_, does.imp (·.elim .yields (.countsVote ⟨sent, rfl, type⟩))⟩
  by_paths step σ'

theorem appends {value} (step : RaftMembership!Propose σ σ' i value)
    (may : value ∈ Value ∨ MayChange (σ.currentTerm i) (σ.log i) (σ.commitIndex i) value) :
    Steps σ σ' := by
  suffices does : Does σ σ' i (Appends i value) from
    ⟨i, does.1, does.2.imp fun _ => .imp_right (.appends may)⟩
  clear may
  by_paths step σ'

theorem propose {value} (step : RaftMembership!Propose σ σ' i value) (known : value ∈ Value) :
    Steps σ σ' := appends step (.inl known)

theorem changeVoters {config} (step : RaftMembership!ChangeVoters σ σ' i config)
    (known : config ∈ Configurations) : Steps σ σ' := by
  simp only [RaftMembership!ChangeVoters, AsRecord, Set.mem_range] at step
  paths
  exact appends ‹RaftMembership!Propose ..› <| .inr
    ⟨⟨config, known, rfl⟩, _, _, lastConfig _, ‹RaftMembership!LastConfig _ ≤ _›, ‹(1 : Int) ≤ _›,
      ‹_›, ‹_›, overlap ‹RaftMembership!Overlap ..›⟩

theorem handleAppendEntriesResponse (step : RaftMembership!HandleAppendEntriesResponse σ σ' m.to m)
    (sent : m ∈ σ.messages) (type : m.type = "AppendEntriesResponse") : Steps σ σ' := by
  suffices does : Does σ σ' m.to fun n n' new => Yields n n' new ∨ CountsAck m.to m n n' new from
    ⟨_, does.imp (·.elim .yields (.countsAck ⟨sent, rfl, type⟩))⟩
  by_paths step σ'

theorem next (step : RaftMembership!Next σ σ') (known : ∀ m ∈ σ.messages, HasKnownType m) :
    Steps σ σ' := by
  simp only [RaftMembership!Next, RaftMembership!Receive, AsRecord, Set.mem_range] at step
  paths
  all_goals grind [HasKnownType, → startElection, → handleRequestVote, → handleRequestVoteResponse,
    → propose, → changeVoters, → sendAppendEntries, → handleAppendEntries,
    → handleAppendEntriesResponse, → restart]
