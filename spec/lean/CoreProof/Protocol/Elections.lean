import CoreProof.Protocol.Servers
/-! # Campaigning, voting and winning are moves of the Raft proof -/
namespace Java.Reaches
open Jdk Tla World
variable [Setup] {w : World} {me : Str} {delivered term term' commit : Int} {log : Log}
  {vote vote' : Option Str} {role role' : String} {votes votes' : List Str}
  {progress progress' : Str → Option Progress} {outbox outbox' : List Message}
  (before : Reaches w me delivered term vote role votes progress log commit outbox)
include before

theorem startElection (own : ∀ x ∈ votes', x = me)
    (sent : ∀ m ∈ outbox', m ∈ outbox ∨
      ∃ peer, m = .ofRequestVote ⟨term + 1, me, peer, Len log, termOf log (Len log)⟩) :
    Reaches w me delivered (term + 1) me "Candidate" votes' progress' log commit outbox' := by
  refine before.step fun _ known inv _ le knows _ => (knows.stand inv).imp fun _ knows _ facts => ?_
  refine ⟨known, le, { knows with votesCounted := by simp }, ?_, by simp, fun m mem => ?_⟩
  · exact fun _ x mem => knows.votesCounted rfl _ (by simp [own x mem])
  · rcases sent m mem with old | ⟨_, rfl⟩
    · exact facts.outbox m old
    · exact ⟨Int.le_of_eq knows.term.symm, fun _ _ => by rw [knows.log]; exact ⟨rfl, rfl⟩⟩

theorem handleRequestVote {m : RequestVote} {granted} (genuine : Genuine w (.ofRequestVote m))
    (state : term ≤ term' ∧
      (role' = "Follower" ∨ (role' = role ∧ term' = term ∧ votes' = votes ∧ progress' = progress)))
    (rejects : granted = false → term' = term → vote' = vote)
    (grants : granted = true → m.term = term' ∧ vote' = some m.from ∧
      (term' = term → vote = none ∨ vote = some m.from) ∧
      (m.lastLogTerm > termOf log (Len log) ∨
        (m.lastLogTerm = termOf log (Len log) ∧ m.lastLogIndex ≥ Len log))) :
    Reaches w me delivered term' vote' role' votes' progress' log commit
      (outbox ++ [.ofRequestVoteResponse ⟨term', me, m.from, granted⟩]) := by
  -- First adopt the term, and then vote.
  have adopt (vote') {outbox' : List Message} (sameVote : term' = term → vote' = vote)
      (sent : ∀ m ∈ outbox', m ∈ outbox ∨ Genuine w m) :
      Reaches w me delivered term' vote' role' votes' progress' log commit outbox' := by
    have newRole := state.2.imp_right (And.imp_right And.left)
    refine before.passive ⟨state.1, sameVote, newRole, Int.le_max_right ..⟩ ?_ ?_ sent
    all_goals rcases state.2 with rfl | ⟨-, -, rfl, rfl⟩ <;> simp +contextual
  cases granted
  · exact adopt _ (rejects rfl) (by simp +contextual [or_imp, Genuine])
  obtain ⟨rfl, rfl, mayVote, upToDate⟩ := grants rfl
  have adopted := adopt (if m.term = term then vote else none) (if_pos ·) fun _ => .inl
  refine adopted.step fun w₁ known inv grows le knows _ => ?_
  obtain ⟨asked, describes⟩ := genuine.grows before.1 grows
  refine (knows.vote inv asked ?_ fun stands current => ?_).imp fun _ ⟨knows, ballot⟩ _ facts =>
    ⟨known, le, knows, facts.votes, facts.acks, forall_mem_snoc facts.outbox fun _ => ballot⟩
  · split
    · rcases mayVote ‹_› with rfl | rfl <;> simp
    · exact .inl rfl
  · rw [← (describes stands current).1, ← (describes stands current).2]
    exact upToDate

theorem becomeLeader {index voters} (stands : role = "Candidate")
    (inForce : InForce log index (Len log) voters) (majority : voters.Majority (contains votes))
    (fresh : ∀ x, matchOf (progress' x) = 0) :
    Reaches w me delivered term vote "Leader" votes' progress' log commit outbox := by
  refine before.step fun w₁ known inv _ le knows facts => ?_
  have counted : Knows w₁ (idOf me)
      { specNode term vote role log known with granted := .all (w₁.ballot term · (idOf me)) } :=
    { knows with votesCounted := fun _ _ => id }
  have moves := counted.elect inv stands <| inForce.decides inv (knows.fits inv) majority
    fun x voted => facts.votes stands x (by simpa [contains] using voted)
  exact moves.imp fun _ knows _ facts => ⟨known, le, knows, by simp, by simp [fresh], facts.outbox⟩
