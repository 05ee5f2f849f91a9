import ServerProof.Core.Handlers
import ServerProof.Core.RaftNode
/-! # `Compaction.java`: installing a snapshot follows the rules -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- The server after it has installed a snapshot. -/
def Installed (me : Str) (time : Int) (k : Local) (index : Int) (data : List Str) (k' : Local) :
    Prop :=
  Rules (idOf me) time k k' ∧ ∃ term vote log matched,
    (k.term ≤ term ∧ (term = k.term → k.matched ≤ matched)) ∧
  k' = { k with
    term, vote, log, matched, role := "Follower", dirty := true, fence := k.latest.number + 1
    rejoining := false, handedOut := max k.handedOut index, snapshot := ⟨index, index, data⟩
    pendingRestore := some ⟨index, data⟩ }

/-- A snapshot acts as an empty AppendEntries, after replacing a log that lacks its last entry. -/
theorem Compaction_install.rules (S : KernelInv e h k) {m data} (offered : Offered k.known m)
    (state : k.known (.state ⟨m.snapshot.index, data⟩))
    (admitted : ¬ h.Node.rejoinId = none → 0 < h.Admissions.barrier ∧
      h.Admissions.barrier ≤ m.snapshot.index) :
    Runs (Compaction_install_2 self m) (fun _ => Handled e.me time k k.undecided (Responds e.me m.term)
      (Installed e.me time k m.snapshot.index data) { h with Node.rejoinId := none })
      { h with Node.rejoinId := none } := by
  obtain ⟨source, sent, done, snapshot⟩ := offered
  have range := snapshot.index
  have rep := S.rep
  have bounds := rep.bounds
  have core : CoreInv e { h with Node.rejoinId := none } k := { S.toCoreInv with }
  have term := S.term
  have wiped := S.wiped
  have admitted (rejoins : k.rejoining = true) :=
    admitted fun is => by cases rejoins.symm.trans (S.member is)
  have slice {a b} :
      SliceOf source ⟨m.term, a, b, m.snapshot.index, m.snapshot.term, [], m.leaderCommit⟩ :=
    ⟨.nil, snapshot.term, by simpa using range⟩
  -- Stop each path at its call of `handleAppendEntries`.
  unfold Compaction_install_2
  generalize hidden : Raft_handleAppendEntries = handle
  execute <;> subst hidden
  · -- The term is stale.
    refine (Raft_handleAppendEntries.rules core (time := time) (source := source)
      (Bool.eq_false_iff.2 fun is => by have := wiped is; omega) S.handedOut.1
      (by exact ⟨.nil, rfl, Int.le_refl _, len_nonneg source⟩) (by dsimp only; omega)).mono
        fun _ _ stepped => ?_
    execute
    exact ⟨k, h.Log, stepped, .inl ⟨rfl, rfl⟩⟩
  · -- The log already has the snapshot's last entry.
    refine (Raft_handleAppendEntries.rules core (time := time)
      (Bool.eq_false_iff.2 fun is => ?_) S.handedOut.1 slice fun _ => sent).mono
      fun _ _ stepped => ?_
    · have := wiped is
      have := admitted is
      unfold HasTerm at *
      omega
    execute
    exact ⟨k, h.Log, stepped, .inl ⟨rfl, rfl⟩⟩
  -- The snapshot replaces the log by a prefix of the leader's.
  rename ∀ log', SnapshotOf log' _ → _ => installed
  rename ¬ HasTerm .. => lacks
  rename _ → ¬ HasTerm .. → _ => later
  have later := later (by omega) lacks
  obtain ⟨log', agree, len, -⟩ := exists_spliced source m.snapshot.index [] range (by simp; omega)
  have len : Len log' = m.snapshot.index := by simpa using len
  have rep' := installed log' (snapshot.agree agree) (.inr ⟨lacks, len⟩)
  have absent : ¬ HasAt k.log (Len log') (termOf source (Len log')) := by
    rw [len, ← snapshot.term]
    exact lacks ∘ .inr
  have install := fun k' (run : Rules (idOf e.me) time k k') a b c d f v g =>
    run.follower (.install m.term source m.leaderCommit log' data a (len ▸ agree) b c d f v g)
  have fenced : k.latest.number < k.latest.number + 1 := by omega
  have run := (Rules.refl (i := idOf e.me) (time := time) (first := k)).fenced.election
    (.stepDown k.commit (.inl rfl) fun _ => .inl (Int.le_refl _))
  -- The rule `install` applies to an admitted server, or to a member that has adopted the term.
  obtain ⟨matched, _, run⟩ : ∃ matched, (m.term = k.term → k.matched ≤ matched) ∧
    Rules (idOf e.me) time k { k with
      term := m.term, vote := (if h.Raft.currentTerm < m.term then none else h.Raft.votedFor).map idOf
      log := log', matched, role := "Follower", dirty := true, fence := k.latest.number + 1
      rejoining := false, handedOut := max k.handedOut (Len log')
      snapshot := ⟨Len log', Len log', data⟩
      pendingRestore := some ⟨Len log', data⟩ } := by
    rw [← len] at done state
    cases is : h.Node.rejoinId with
    | some x =>
      have rejoins : k.rejoining = true := by rw [S.rejoining, is]; rfl
      have := wiped rejoins
      have ⟨pos, _⟩ := admitted rejoins
      obtain ⟨_, _, known⟩ := (S.rejoinId x is).2 pos
      rw [if_pos (by omega)]
      exact ⟨k.matched, by omega, install _ run sent done state absent ⟨fenced, rfl⟩ none
        (.inr ⟨rejoins, rfl, _, known, rfl, (S.rejoinId x is).1, by dsimp only; omega⟩)⟩
    | none =>
      split
      · exact ⟨0, by omega,
          install _ (run.election (.adopt m.term ⟨fenced, ⟨rfl, S.member is⟩, term ▸ ‹_›⟩))
          sent done state absent ⟨fenced, rfl⟩ none (.inl ⟨S.member is, rfl, rfl⟩)⟩
      · exact ⟨k.matched, by omega, install _ run sent done state absent ⟨fenced, rfl⟩ _
          (.inl ⟨S.member is, by dsimp only; omega, S.vote.symm⟩)⟩
  rw [len] at run
  have done : Installed e.me time k m.snapshot.index data _ := ⟨run, _, _, _, _, ⟨by omega, ‹_›⟩, rfl⟩
  -- The empty AppendEntries that follows only produces the response.
  generalize is : Local.mk .. = k' at done
  refine (Raft_handleAppendEntries.rulesFrom (e := e) (time := time) (k := k') (log := log')
    (by exact rep') slice (by exact S.id) (by exact S.idle) (is ▸ Int.le_max_right ..)
    (by dsimp only; omega) fun _ _ => ?_).mono fun _ _ stepped => ?_
  all_goals subst is
  · dsimp only
    rw [← S.commit]
    exact ⟨sent, matched, .refl, rfl, id, by simp, .inl ⟨rfl, rfl⟩,
      fun _ is => congrArg (Option.map idOf) is, .inl rfl, .inl rfl⟩
  · execute
    exact ⟨_, ⟨_, m.snapshot, _⟩, stepped, .inr ⟨done, Int.ne_of_gt later, rfl, rfl, rfl⟩⟩
