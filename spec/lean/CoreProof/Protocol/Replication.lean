import CoreProof.Protocol.Servers
/-! # Appending, sending, storing and committing entries are moves of the Raft proof -/
namespace Java
open Jdk Tla World
variable [Setup]

/-- A leader may move its commit index to `commit'`. No leader has term 0, but Java cannot tell. -/
def MayCommit (me : Str) (term : Int) (progress : Str → Option Progress) (log : Log)
    (commit commit' : Int) : Prop :=
  commit' = commit ∨ ∃ index voters, InForce log index (Len log) voters ∧
    commit' ≤ Len log ∧ (term = 0 ∨ termOf log commit' = term) ∧
    voters.Majority fun x => x = me ∨ commit' ≤ matchOf (progress x)

/-- Each new message in the outbox is an AppendEntries with a slice of the log. -/
def SendsSlices (term : Int) (log : Log) (commit : Int) (outbox outbox' : List Message) : Prop :=
  ∀ x ∈ outbox', x ∈ outbox ∨
    ∃ m, x = .ofAppendEntries m ∧ m.term = term ∧ m.leaderCommit ≤ commit ∧ SliceOf log m

namespace Reaches
variable {w : World} {me : Str} {delivered delivered' term term' commit commit' : Int}
  {leaderTerm leaderCommit index : Int} {log log' source : Log}
  {vote vote' : Option Str} {role : String} {votes votes' : List Str}
  {progress progress' : Str → Option Progress} {outbox outbox' : List Message}
  (before : Reaches w me delivered term vote role votes progress log commit outbox)
include before

/-! ## The leader -/

theorem propose {value} (leads : role = "Leader")
    (spliced : Spliced log (Len log) [⟨term, value, none⟩] log') :
    Reaches w me delivered term vote role votes progress log' commit outbox :=
  spliced.eq_append ▸ before.step fun _ known inv _ le knows _ =>
    (knows.append inv leads (.inl (.inl ⟨value, rfl⟩))).imp fun _ knows _ facts =>
      ⟨known, le, knows, facts⟩

theorem changeVoters {value voters next} (leads : role = "Leader")
    (spliced : Spliced log (Len log) [⟨term, value, some next⟩] log')
    (inForce : InForce log index (Len log) voters) (valid : next.Valid)
    (overlap : voters.Valid → next.Valid → voters.Overlap next)
    (settled : index ≤ commit) (ownTerm : term = 0 ∨ termOf log commit = term) :
    Reaches w me delivered term vote role votes progress log' commit outbox := by
  refine spliced.eq_append ▸ before.step fun _ known inv _ le knows _ => ?_
  obtain ⟨oldValid, origin, last, _, is⟩ := inForce.config inv (knows.fits inv)
  have : 1 ≤ term := (inv.leaderTerm (knows.elected inv leads)).1
  have := last.nonneg
  have own : 1 ≤ commit ∧ (log commit).term = term := by
    unfold termOf at ownTerm
    omega
  refine (knows.append (value := .inr (value, some next)) inv leads (.inr ?_)).imp
    fun _ knows _ facts => ⟨known, le, knows, facts⟩
  refine ⟨⟨next, rfl, valid⟩, origin, commit, last,
    show _ ≤ known by omega, own.1, show _ ≤ known by omega, own.2, ?_⟩
  rintro _ _ ⟨_, p, isOld, majorityP, allP⟩ ⟨_, q, ⟨⟩, majorityQ, allQ⟩
  cases is.symm.trans isOld
  obtain ⟨x, inP, inQ⟩ := overlap oldValid valid p q majorityP majorityQ
  exact ⟨_, allP x inP, allQ x inQ⟩

open Classical in
theorem advanceCommitIndex (leads : role = "Leader")
    (may : MayCommit me term progress log commit commit') :
    Reaches w me delivered term vote role votes progress log commit' outbox := by
  rcases may with rfl | ⟨index, voters, inForce, inLog, ownTerm, majority⟩
  · exact before
  refine before.step fun w₁ known inv _ le knows facts => ?_
  by_cases commit' ≤ known
  · exact inv.here fun _ facts => ⟨known, by omega, knows, facts⟩
  have : 0 ≤ known := knows.commitNat
  have : 1 ≤ term := (inv.leaderTerm (knows.elected inv leads)).1
  have own : (log commit').term = term := by
    unfold termOf at ownTerm
    omega
  have counted : Knows w₁ (idOf me) { specNode term vote role log known with
      matched := fun j => if w₁.acked term j commit' then commit' else 0 } :=
    { knows with matchAcked := fun _ j => by dsimp only; split <;> simp [*] }
  refine (counted.commit inv leads (.inr ⟨show known < commit' by omega, inLog, own, ?_⟩)).imp
    fun _ knows _ facts => ⟨commit', by omega, { knows with matchAcked := by simp }, facts⟩
  refine inForce.decides inv (knows.fits inv) majority fun x holds => ?_
  refine (of_decide_eq_true holds).imp (congrArg idOf) fun matched => ?_
  exact Int.le_of_eq (if_pos (inv.ackPrefix (facts.acks leads x (by omega)) matched)).symm

theorem sendAppendEntries (leads : role = "Leader")
    (sent : SendsSlices term log commit outbox outbox') :
    Reaches w me delivered term vote role votes progress log commit outbox' := by
  refine before.step fun _ known inv _ le knows _ => inv.here fun _ facts => ?_
  refine ⟨known, le, knows, facts.votes, facts.acks, fun x mem => ?_⟩
  rcases sent x mem with old | ⟨m, rfl, rfl, _, slice⟩
  · exact facts.outbox x old
  · exact ⟨log, Describes.leaderLog ⟨known, le, knows, facts⟩ inv leads (by omega), slice⟩

/-! ## The follower -/

/-- A current leader has all entries that this server has delivered. -/
theorem leaderCompleteness (leader : LeaderLog w leaderTerm source leaderCommit)
    (current : term ≤ leaderTerm) (_ : index ≤ delivered) (_ : index ≤ Len source) :
    Agree log source index := by
  obtain ⟨inv₀, w₁, ⟨grows, -, inv⟩, known, _, knows, -⟩ := before
  obtain ⟨led, agree, -⟩ := leader.grows inv₀ grows
  refine .trans ?_ agree.symm.mono
  exact (inv.leaderHas knows.commitCert led current).mono (show _ ≤ known by omega)

/-- The consistency check is sound, also for compacted entries. -/
theorem logMatching {base} (leader : LeaderLog w leaderTerm source leaderCommit)
    (_ : base ≤ delivered) (current : term ≤ leaderTerm) (index) (inSource : index ≤ Len source)
    (has : HasTerm log base index (termOf source index)) : Agree log source index := by
  rcases has with _ | ⟨inLog, same⟩
  · exact before.leaderCompleteness leader current (by omega) inSource
  by_cases index ≤ 0
  · exact .empty
  obtain ⟨inv₀, w₁, ⟨grows, -, inv⟩, known, _, knows, -⟩ := before
  obtain ⟨-, agree, -⟩ := leader.grows inv₀ grows
  rw [termOf, termOf, if_neg (by omega), if_neg (by omega)] at same
  refine .trans ?_ agree.symm.mono
  exact Fits.logMatching (knows.fits inv) (inv.termLogTerms leaderTerm) ⟨by omega, inLog, same⟩
    (agree.has ⟨by omega, inSource, rfl⟩)

/-- A follower replaces its log by a prefix of the leader's that it does not have yet. -/
theorem replaceLog (follows : role = "Follower") (leader : LeaderLog w term source leaderCommit)
    (agree : Agree log' source (Len log')) (lacks : ¬ Agree log source (Len log')) :
    Reaches w me delivered term vote role votes progress log' commit outbox := by
  subst follows
  refine before.step fun w₁ known inv grows le knows _ => ?_
  obtain ⟨led, whole, -⟩ := leader.grows before.1 grows
  have new := agree.trans (whole.mono agree.right)
  have lacks : ¬ Agree log (w₁.termLog term) (Len log') :=
    fun has => lacks (has.trans (whole.mono agree.right).symm)
  have old : Agree log _ known := inv.leaderHas knows.commitCert led (Int.le_refl _)
  have keepsCommitted : known ≤ Len log' := Classical.byContradiction fun _ => lacks old.mono
  have now : w₁.term (idOf me) = term := knows.term
  have moves := inv.copy (i := idOf me) (l := log') (by simp [knows.stands, knows.leads])
    (now ▸ led) (now ▸ new) (by rwa [now, knows.log])
  refine ⟨_, moves, fun _ facts => ⟨known, le, ?_, facts⟩⟩
  exact { knows with
    log := except_same
    commitCert := knows.commitCert.mono ((new.mono keepsCommitted).trans old.symm)
      (Int.le_refl _) (Int.le_refl _) }

/-- A follower acknowledges a prefix of the leader's log, and learns how much of it is committed. -/
theorem acknowledge {m : AppendEntriesResponse} (leader : LeaderLog w term source leaderCommit)
    (agree : Agree log source index)
    (_ : max delivered' commit' ≤ max (max delivered commit) (min leaderCommit index))
    (fields : m.term = term ∧ m.from = me ∧ m.matchIndex = index) :
    Reaches w me delivered' term vote role votes progress log commit'
      (outbox ++ [.ofAppendEntriesResponse m]) := by
  refine before.step fun w₁ known inv grows le knows _ => ?_
  obtain ⟨led, whole, told⟩ := leader.grows before.1 grows
  have now : w₁.term (idOf me) = term := knows.term
  have moves := inv.ack (i := idOf me) (n := index) (now ▸ led)
    (by rw [now, knows.log]; exact agree.trans (whole.mono agree.right))
  have committed : w₁.Committed term log (max known (min leaderCommit index)) := by
    rw [Int.max_def]
    split
    · exact told.mono (agree.mono (Int.min_le_right ..)) (Int.min_le_left ..) (Int.le_refl _)
    · exact knows.commitCert
  refine ⟨_, moves, fun _ facts =>
    ⟨max known (min leaderCommit index), by omega, ?_, facts.votes, facts.acks, ?_⟩⟩
  · exact { knows with
      matchAcked := by simp
      commitNat := Int.le_trans knows.commitNat (Int.le_max_left ..)
      commitCert := moves.grows.committed inv committed }
  · exact forall_mem_snoc facts.outbox fun _ =>
      .inr ⟨fields.1.trans now.symm, congrArg idOf fields.2.1, Int.le_of_eq fields.2.2⟩

/-- A successful AppendEntries or snapshot: adopt the term, store what is missing, acknowledge. -/
theorem handleAppendEntries {m : AppendEntriesResponse}
    (leader : LeaderLog w leaderTerm source leaderCommit)
    (agree : Agree log' source index)
    (stored : log' = log ∨ (Len log' = index ∧ ¬ Agree log source index))
    (sameVote : term' = term → vote' = vote)
    (numbers : term' = leaderTerm ∧ term ≤ leaderTerm ∧ m.matchIndex = index ∧
      max delivered' commit' ≤ max (max delivered commit) (min leaderCommit index))
    (fields : m.term = term' ∧ m.from = me := by exact ⟨rfl, rfl⟩) :
    Reaches w me delivered' term' vote' "Follower" votes' progress' log' commit'
      (outbox ++ [.ofAppendEntriesResponse m]) := by
  obtain ⟨rfl, current, matched, learned⟩ := numbers
  have follows : Reaches w me delivered term' vote' "Follower" votes' progress' log commit outbox :=
    before.passive ⟨current, sameVote, .inl rfl, Int.le_max_right ..⟩ (by simp) (by simp)
      fun _ => .inl
  refine acknowledge ?_ leader agree learned ⟨fields.1, fields.2, matched⟩
  rcases stored with rfl | ⟨rfl, lacks⟩
  · exact follows
  · exact follows.replaceLog rfl leader agree lacks
