import ServerProof.Core.Steps
import ServerProof.Core.Frames
/-! # Summaries of the methods that the core's handlers call -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {log : Log} {leader : Leader}

/-- The commit index moves only to an entry of this term that a quorum has. -/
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
      | refine post _ (.inr ⟨by omega, by omega, by omega, rep.voters.quorum majority fun x le => ?_⟩)
        by_cases own : x = h.Raft.config.id
        · exact .inl (own ▸ rfl)
        · exact .inr ⟨x, rfl, by simpa [own] using le⟩

/-- The kernel discards these messages. -/
theorem Raft_sendAppendEntries.safe {Q peer} (rep : HasLog% h log)
    (post : ∀ outbox, Q () { h with Raft.outbox := outbox }) :
    Safe (Raft_sendAppendEntries self leader peer) E Q h := by
  execute <;> exact post _

theorem Raft_sendMissingEntries.safe {Q} (rep : HasLog% h log)
    (post : ∀ outbox, Q () { h with Raft.outbox := outbox }) :
    Safe (Raft_sendMissingEntries self leader) E Q h := by
  execute
  refine wp_each_writing (fun outbox => { h with Raft.outbox := outbox }) (fun _ => True)
    ⟨_, rfl, trivial⟩ (fun _ _ _ _ _ => ?_) fun _ _ _ => ?_ <;> execute
  · exact ⟨_, rfl, trivial⟩
  · exact post _

/-- Given a quorum of votes, this is the rule `win`. The new leader has counted no acknowledgement. -/
theorem Raft_becomeLeader.safe {Q} (rep : HasLog% h log)
    (post : ∀ (maps : Store _) ref log' entries config commit outbox,
      Represents log' h.Log.snapshot entries config →
      (wins : ∀ {me time k role K matched U}, h.Raft.config.id = me →
        CoreSteps me time k h.Raft.currentTerm h.Raft.votedFor role log h.Raft.commitIndex 0 K matched U →
        role = "Candidate" → Quorum (RaftMembership!Config log) (fun j => ∃ q,
          K (.vote j ⟨h.Raft.currentTerm, idOf me, q⟩) ∧ (k.lostDisks = 0 ∨ q = endOf log)) →
        CoreSteps me time k h.Raft.currentTerm h.Raft.votedFor "Leader" log' commit
          (Len log') K matched U) →
      (counted : ∀ {K me lost sets},
        Counted K me lost h.Raft.currentTerm log' (.ofLeader ⟨ref⟩) sets maps) →
      Q () { h with
        mapsProgress := maps, Log.entries := entries, Log.configuration := config
        Raft.role := .ofLeader ⟨ref⟩, Raft.commitIndex := commit, Raft.outbox := outbox
        Raft.logChangedFrom := Len log' }) :
    Safe (Raft_becomeLeader self) E Q h := by
  execute
  · nofun
  rename ∀ x, matchOf _ = 0 => zero
  refine post _ _ _ _ _ _ _ ‹_› ?_ ⟨by simp, fun _ => ⟨by omega, by simp [zero]⟩⟩
  rintro me time k role K matched U rfl T stands quorum
  exact (T.win ‹_› stands quorum).advance ‹_› rfl ⟨by omega, by simp [zero]⟩

theorem Raft_isUpToDate.safe {Q} {m : RequestVote} (rep : HasLog% h log)
    (yes : endOf log ≼ ⟨m.lastLogTerm, m.lastLogIndex⟩ → Q true h) (no : Q false h) :
    Safe (Raft_isUpToDate self m) E Q h := by
  have post (b : Bool) (is : b → _) : Q b h := match b with | true => yes (is rfl) | false => no
  execute <;> apply post <;> simp only [decide_eq_true_eq, Le, termAt_eq] <;> omega

theorem Reconfiguration_isRemoved.safe {Q} (rep : HasLog% h log)
    (yes : ¬ IsVoter (idOf h.Raft.config.id) log → Q true h) (no : Q false h) :
    Safe (Reconfiguration_isRemoved self) E Q h := by
  have post (b : Bool) (is : b → _) : Q b h := match b with | true => yes (is rfl) | false => no
  execute
  · exact no
  · exact post _ fun _ => by simpa [rep.voters.isVoter]

theorem Raft_follow.safe {Q term leader} (no : term < h.Raft.currentTerm → Q false h)
    (yes : h.Raft.currentTerm ≤ term → Q true { h with
      Raft.currentTerm := term, Raft.role := .ofFollower ⟨leader⟩, Raft.heardInTime := true
      Raft.votedFor := if h.Raft.currentTerm < term then none else h.Raft.votedFor }) :
    Safe (Raft_follow self term leader) E Q h := by
  execute <;> first
    | exact no (by omega)
    | (rw [if_pos (by omega)] at yes; exact yes (by omega))
    | obtain rfl : term = h.Raft.currentTerm := by omega
      rw [if_neg (by omega)] at yes
      exact yes (by omega)

theorem InputChecks_checkLeader.safe {Q term leader index entryTerm} (rep : HasLog% h log)
    (invalid : E h) (post : (term = h.Raft.currentTerm → label h.Raft.role ≠ "Leader") →
      (h.Raft.currentTerm ≤ term → ¬ HasTerm log h.Log.snapshot.index index entryTerm →
        h.Log.snapshot.index < index) → Q () h) :
    Safe (InputChecks_checkLeader self term leader index entryTerm) E Q h := by
  execute <;> first | exact invalid | refine post ?_ ?_ <;> intros <;>
    first | assumption | contradiction | omega

theorem InputChecks_checkAppendEntries.safe {Q} {m : AppendEntries} (rep : HasLog% h log)
    (invalid : E h)
    (post : (m.term = h.Raft.currentTerm → label h.Raft.role ≠ "Leader") → Q () h) :
    Safe (InputChecks_checkAppendEntries self m) E Q h := by
  execute
  · exact invalid
  · skip_loop
    execute <;> first | exact post ‹_› | exact ⟨rfl, trivial⟩ | exact invalid

/-- Afterwards the log has the message's last entry. -/
theorem Raft_storeMissing.safe {Q m source} (rep : HasLog% h log) (slice : SliceOf source m)
    (fits : HasTerm log h.Log.snapshot.index m.prevLogIndex m.prevLogTerm)
    (post : ∀ log' entries config first, Represents log' h.Log.snapshot entries config →
      HasTerm log' h.Log.snapshot.index (m.prevLogIndex + size m.entries)
        (termOf source (m.prevLogIndex + size m.entries)) →
      (∀ {me time k term vote commit K matched U c},
        CoreSteps me time k term vote "Follower" log commit 0 K matched U →
        K (.entries term source c) →
        h.Log.snapshot.index ≤ k.handedOut → h.Raft.logChangedFrom = 0 →
        CoreSteps me time k term vote "Follower" log' commit first K matched U) →
      Q () { h with
        Log.entries := entries, Log.configuration := config, Raft.logChangedFrom := first }) :
    Safe (Raft_storeMissing self m) E Q h := by
  have := size_nonneg m.entries
  obtain ⟨segment, prevTerm, _, _⟩ := slice
  execute
  -- The loop skips the entries that the log already has.
  refine wp_loop (fun (_, n) => n ≤ size m.entries ∧
    HasTerm log h.Log.snapshot.index (m.prevLogIndex + n) (termOf source (m.prevLogIndex + n)))
    ⟨this, by simpa [prevTerm] using fits⟩ ?_
  rintro ⟨_, n⟩ ⟨_, has⟩
  have next : m.prevLogIndex + 1 + n = m.prevLogIndex + n + 1 := by omega
  execute
  · obtain rfl : n = size m.entries := by omega
    exact post _ _ _ _ rep has fun T _ _ is => is.symm ▸ T
  · refine ⟨rfl, by omega, ?_⟩
    rwa [← Int.add_assoc, ← next, ← segment.termAt _ n]
  · exact fun k low high =>
      ((segment.part : Segment source (m.prevLogIndex + n) (part _ n (size _))) k low high).2
  · -- Entry `n` is the first that the log lacks. It and the rest replace the end of the log.
    rename Log => log'
    rename Spliced .. => spliced
    rename Represents .. => rep'
    rename ¬ HasTerm .. => lacks
    rw [segment.termAt (m.prevLogIndex + n + 1) n, next] at lacks
    have := spliced.len
    have : size (part m.entries n (size m.entries)) = size m.entries - n :=
      size_part (by omega) (by omega) (by omega)
    have rest : Segment source (m.prevLogIndex + n) (part m.entries n (size m.entries)) := segment.part
    have new (x) (_ : m.prevLogIndex + n < x) (_ : x ≤ Len log') : log' x = source x := by
      rw [(spliced.segment.at x (x - m.prevLogIndex - n - 1)).1,
        (rest.at x (x - m.prevLogIndex - n - 1)).1]
    refine post _ _ _ _ rep' (.inr ⟨by omega, ?_⟩) fun T sent _ _ => next ▸
      T.store sent rfl (has.imp_left (by omega)) (lacks ∘ .inr) spliced.agree.mono new (by omega)
    rw [termOf, termOf, new _ (by omega) (by omega)]
