import Proof.Growth
/-!
# Six moves keep the invariant

Each changes one thing of one server. Every action of the specs is a few of them in a row, so each
argument is made once. `{ inv with … }` lists the conjuncts that a move affects.
-/
namespace Tla.World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w : World} {l : Log} {t n : Int} {i c : ServerId}

/-- `routine move [facts]`: the goal follows from these facts by cases on who has moved. -/
local macro "routine " move:ident " [" facts:term,* "]" : tactic => do
  let facts ← facts.getElems.mapM fun fact => `(tactic| have := @$fact)
  let finish ← `(tactic| (simp only [$move:ident, Untouched]; grind))
  `(tactic| ($[$(facts.push finish)];*))

/-! ## A server becomes a follower, or a candidate of a later term -/

def enter (w : World) (i : ServerId) (t : Int) (stands : Prop) : World :=
  { w with
    term := EXCEPT w.term i t
    stands := EXCEPT w.stands i stands
    leads := EXCEPT w.leads i False }

theorem Inv.enter {stands : Prop} (inv : w.Inv) (le : w.term i ≤ t) (lt : stands → w.term i < t) :
    w.Moves i (w.enter i t stands) := by
  have grows : w.Grows (w.enter i t stands) := by constructor <;> simp only [World.enter] <;> grind
  have later {x j} (le : x ≤ w.term j) := Int.le_trans le (grows.term j)
  refine ⟨grows, by routine World.enter [], ?_⟩
  exact { inv with
    termNat := fun j => later (inv.termNat j)
    ballotTerm := fun ballot => (inv.ballotTerm ballot).imp later later
    leaderTerm := fun elected => (inv.leaderTerm elected).imp_right later
    ackTerm := fun acked => later (inv.ackTerm acked)
    leaderLed := by routine World.enter [inv.leaderLed]
    leaderLog := by routine World.enter [inv.leaderLog]
    candidateNotLed := by routine World.enter [inv.candidateNotLed, inv.termNat, inv.leaderTerm]
    logTerms := fun j _ _ has => (inv.logTerms j has).imp_right (.imp_left later)
    candidateLog := fun {j} candidate _ _ has => by
      -- A new candidate has just left the term of its last entry.
      obtain ⟨led, _, agree⟩ := inv.logTerms j has
      have := fun old => Fits.le (inv.candidateLog old) has
      refine ⟨led, ?_, agree⟩
      simp only [World.enter] at candidate ⊢
      grind
    ackNow := fun {j k} acked => by
      -- Nothing is acknowledged in a new term yet.
      have same := Int.le_antisymm (inv.ackTerm acked) (grows.term j)
      rw [same] at acked ⊢
      exact inv.ackNow acked
    ackKept := fun acked has => (inv.ackKept acked has).imp_right
      fun ⟨x, led, lt, le, lacks⟩ => ⟨x, led, lt, later le, lacks⟩
    voteUpToDate := fun {_ _ c _} candidate ballot => by
      -- Nor has anyone voted for the server in its new term.
      have same := Int.le_antisymm (inv.ballotTerm ballot).2 (grows.term c)
      rw [same] at ballot ⊢
      exact inv.voteUpToDate (grows.stands candidate same).1 ballot }

/-! ## A server votes -/

def vote (w : World) (i c : ServerId) : World :=
  { w with ballot := fun t v d => w.ballot t v d ∨ (t = w.term i ∧ v = i ∧ d = c) }

theorem Inv.vote (inv : w.Inv) (le : w.term i ≤ w.term c)
    (free : ∀ d, w.ballot (w.term i) i d → d = c)
    (newer : w.stands c → w.term c = w.term i →
      UpToDate (lastTerm (w.log c)) (Len (w.log c)) (w.log i)) : w.Moves i (w.vote i c) := by
  have grows : w.Grows (w.vote i c) := by constructor <;> simp +contextual [World.vote]
  refine ⟨grows, by simp +contextual [World.vote, Untouched], ?_⟩
  exact { inv with
    ballotTerm := by routine World.vote [inv.ballotTerm]
    oneBallot := by routine World.vote [inv.oneBallot]
    electors := fun elected => grows.won inv elected fun _ keeps => keeps
    voteUpToDate := by
      rintro t v d k candidate (old | ⟨same, rfl, rfl⟩) before acked has
      · exact inv.voteUpToDate candidate old before acked has
      -- The voter still has what it acknowledged, and so has a log that is as up to date.
      rcases inv.ackKept acked has with kept | lost
      · exact inv.upToDate kept (newer candidate same)
      · exact .inr (same ▸ lost) }

/-! ## A candidate with the votes of a quorum becomes leader -/

def elect (w : World) (i : ServerId) : World :=
  { w with
    stands := EXCEPT w.stands i False
    leads := EXCEPT w.leads i True
    elected := fun t j => w.elected t j ∨ (t = w.term i ∧ j = i)
    termLog := fun t => if t = w.term i then w.log i else w.termLog t }

/-- Its term has had no leader: the two would have a voter in common, which votes once. -/
theorem Inv.firstLeader (inv : w.Inv) (candidate : w.stands i)
    (votes : Decides (w.log i) (Len (w.log i)) (w.ballot (w.term i) · i)) : ¬ w.Led (w.term i) := by
  intro ⟨j, elected⟩
  obtain ⟨l, -, fits, others⟩ := inv.electors elected
  have ⟨_, forThis, forOther⟩ : ∃ v, w.ballot (w.term i) v i ∧ w.ballot (w.term i) v j :=
    inv.electorsMeet (inv.candidateLog candidate) fits
      (votes.mono fun _ ballot => ⟨ballot, fun before acked chosen =>
        (inv.voteUpToDate candidate ballot before acked chosen.has).resolve_right
          (inv.notLost chosen)⟩)
      (others.mono fun _ ⟨ballot, keeps⟩ => ⟨ballot, fun before acked chosen =>
        (keeps before acked chosen.has).resolve_right (inv.notLost chosen)⟩)
  exact (inv.candidateNotLed candidate).2 (inv.oneBallot forOther forThis ▸ elected)

theorem Inv.elect (inv : w.Inv) (candidate : w.stands i)
    (votes : Decides (w.log i) (Len (w.log i)) (w.ballot (w.term i) · i)) :
    w.Moves i (w.elect i) := by
  have first := inv.firstLeader candidate votes
  -- So the logs of the terms that were led stay, and the new one has no entry of its own.
  have same {t} : w.Led t → (w.elect i).termLog t = w.termLog t := by
    routine World.elect []
  have own {t k} : Has ((w.elect i).termLog t) t k → w.Led t ∧ Has (w.termLog t) t k := by
    have := @inv.logTerms i t k
    have := @inv.termLogTerms t t k
    routine World.elect []
  have grows : w.Grows (w.elect i) := by constructor <;> simp only [World.elect] <;> grind
  have lost {u t k} : w.LostBy u t k → (w.elect i).LostBy u t k :=
    fun ⟨x, led, lt, le, lacks⟩ => ⟨x, grows.led led, lt, le, same led ▸ lacks⟩
  have stood {c} (still : (w.elect i).stands c) : w.stands c := (grows.stands still rfl).1
  refine ⟨grows, by routine World.elect [], ?_⟩
  exact { inv with
    leaderTerm := by routine World.elect [inv.leaderTerm, inv.candidateNotLed]
    electionSafety := by
      unfold Led at first
      routine World.elect [inv.electionSafety]
    leaderLed := by routine World.elect [inv.leaderLed]
    candidateNotLed := by routine World.elect [inv.candidateNotLed]
    candidateLog := fun still => grows.fits (inv.candidateLog (stood still))
    logTerms := fun j => grows.fits (inv.logTerms j)
    termLogTerms := fun u => grows.fits <| by
      simp only [World.elect]
      split
      next new => exact new ▸ inv.logTerms i
      next => exact inv.termLogTerms u
    values := fun has => same (own has).1 ▸ inv.values (own has).2
    leaderLog := fun {j} => by
      have (leads : w.leads j) : w.Led (w.term j) := ⟨j, inv.leaderLed leads⟩
      routine World.elect [inv.leaderLog]
    ackLed := fun acked => grows.led (inv.ackLed acked)
    ackBound := fun acked => same (inv.ackLed acked) ▸ inv.ackBound acked
    ackNow := fun acked => grows.termLog (inv.ackLed acked) (inv.ackNow acked)
    ackKept := fun acked has => (inv.ackKept acked (own has).2).imp_right lost
    voteUpToDate := fun still ballot before acked has =>
      (inv.voteUpToDate (stood still) ballot before acked (own has).2).imp_right lost
    guards := fun has => grows.guards inv (own has).2
    electors := by
      rintro u j (old | ⟨rfl, rfl⟩)
      · exact grows.won inv old fun _ keeps _ _ before acked has =>
          (keeps before acked (own has).2).imp_right lost
      -- What held of the candidate and its voters is remembered of the election.
      refine ⟨w.log j, by simpa [World.elect] using Agree.whole,
        grows.fits (inv.candidateLog candidate), votes.mono fun v ballot => ⟨ballot, ?_⟩⟩
      intro _ _ before acked has
      exact (inv.voteUpToDate candidate ballot before acked (own has).2).imp_right
        fun ⟨x, led, lt, _, lacks⟩ => lost ⟨x, led, lt, by grind, lacks⟩ }

/-! ## A leader appends an entry -/

/--
The conditions of `ChangeVoters`: the last configuration is committed, so is an entry of the
leader's own term, and the new configuration overlaps the last.
-/
def _root_.Tla.MayChange (t : Int) (l : Log) (commit : Int) (config : ValueId) : Prop :=
  IsConfig config ∧ ∃ p k, Last l (Len l) p ∧ p ≤ commit ∧
    1 ≤ k ∧ k ≤ commit ∧ (l k).term = t ∧ Overlap (configAt l p) config

def append (w : World) (i : ServerId) (value : ValueId) : World :=
  { w with
    log := EXCEPT w.log i (Append (w.log i) ⟨w.term i, value⟩)
    termLog := fun t => if t = w.term i then Append (w.log i) ⟨w.term i, value⟩ else w.termLog t }

/-- These conditions give the new configuration a guard: the entry whose choice committed both. -/
theorem Inv.newGuard {w' : World} {config commit} (inv : w.Inv) (grows : w.Grows w')
    (appended : w'.termLog t = Append (w.termLog t) ⟨t, config⟩)
    (committed : w.Committed t (w.termLog t) commit)
    (may : MayChange t (w.termLog t) commit config) :
    ∃ g, w'.Guard (w'.termLog t) (Len (w.termLog t) + 1) g := by
  obtain ⟨-, p, k, last, _, pos, _, own, overlap⟩ := may
  have has : Has (w.termLog t) t k := ⟨pos, Int.le_trans ‹_› committed.len, own⟩
  obtain _ | ⟨x, g, ⟨n, chosen⟩, _, _, agree⟩ := committed
  · omega
  have := Fits.le (inv.termLogTerms x) (agree.has has)
  obtain rfl : x = t := by omega
  have longer : Agree (w.termLog x) (w'.termLog x) (Len (w.termLog x)) :=
    appended ▸ Agree.whole.append
  have new : configAt (w'.termLog x) (Len (w.termLog x) + 1) = config := by grind [configAt]
  have := chosen.short
  refine ⟨g, x, n, p, by grind [has_append], (grows.chosenAt inv chosen).has,
    grows.chosenAt inv chosen, by omega, by simpa using last.agree longer, by omega, ?_⟩
  rwa [new, longer.configAt last.nonneg last.le]

theorem Inv.append {value commit} (inv : w.Inv) (leads : w.leads i)
    (committed : w.Committed (w.term i) (w.log i) commit)
    (may : (value ∈ Value ∨ value = NoOp) ∨ MayChange (w.term i) (w.log i) commit value) :
    w.Moves i (w.append i value) := by
  have own := inv.leaderLog leads
  have elected := inv.leaderLed leads
  -- The leader's log and that of its term only get longer.
  have longer {t l k} : Agree l (w.termLog t) k → Agree l ((w.append i value).termLog t) k := by
    simp only [World.append]
    grind [Agree.append]
  have kept {j k l} : Agree l (w.log j) k → Agree l ((w.append i value).log j) k := by
    simp only [World.append]
    grind [Agree.append]
  have added {u t k} : Has ((w.append i value).termLog u) t k ↔
      Has (w.termLog u) t k ∨ (u = w.term i ∧ t = u ∧ k = Len (w.termLog u) + 1) := by
    simp only [World.append]
    grind [has_append]
  have grows : w.Grows (w.append i value) :=
    ⟨fun _ => Int.le_refl _, by routine World.append [inv.candidateNotLed], id, id, id,
      fun _ => longer⟩
  -- Nobody has acknowledged the new entry, and it is of no earlier term.
  have old {t j k} (acked : w.acked t j k) (has : Has ((w.append i value).termLog t) t k) :
      Has (w.termLog t) t k :=
    have := inv.ackBound acked
    (added.1 has).resolve_right (by omega)
  have lost {u t k} : w.LostBy u t k → (w.append i value).LostBy u t k :=
    fun ⟨x, led, lt, le, lacks⟩ => ⟨x, led, lt, le, by rw [added]; grind⟩
  have still {j t k} (has : Has (w.log j) t k) : Has ((w.append i value).log j) t k :=
    (kept (.refl has.le)).has has
  have fits : (w.append i value).Fits (Append (w.log i) ⟨w.term i, value⟩) (w.term i) := by
    intro _ _ has
    rcases has_append.1 has with before | ⟨_, rfl⟩
    · exact (grows.fits (inv.logTerms i) before).imp_right (.imp_right (·.symm.append.symm))
    · exact ⟨⟨i, elected⟩, Int.le_refl _, by simpa [World.append] using Agree.refl has.le⟩
  refine ⟨grows, by routine World.append [], ?_⟩
  exact { inv with
    logTerms := fun j => by
      by_cases who : j = i
      · rw [who, show (w.append i value).log i = _ from except_same]
        exact fits
      · rw [show (w.append i value).log j = _ from except_other who]
        exact grows.fits (inv.logTerms j)
    termLogTerms := fun u => by
      by_cases which : u = w.term i
      · rw [show (w.append i value).termLog u = _ from if_pos which, which]
        exact fits
      · rw [show (w.append i value).termLog u = _ from if_neg which]
        exact grows.fits (inv.termLogTerms u)
    values := fun {t k} => by
      have := may.imp_right And.left
      have := @inv.values t k
      simp only [World.append, Has] at this ⊢
      grind
    leaderLog := fun {j} (also : w.leads j) => by
      have := inv.leaderLog also
      have := inv.leaderLed also
      routine World.append [inv.electionSafety]
    ackBound := fun acked => (longer (.refl (inv.ackBound acked))).right
    ackNow := fun acked => (kept (longer (inv.ackNow acked)).symm).symm
    ackKept := fun acked has => (inv.ackKept acked (old acked has)).imp still lost
    voteUpToDate := fun candidate ballot before acked has =>
      (inv.voteUpToDate candidate ballot before acked (old acked has)).imp still lost
    candidateLog := fun candidate => by
      rw [(grows.stands candidate rfl).2]
      exact grows.fits (inv.candidateLog candidate)
    electors := fun elected => grows.won inv elected fun _ keeps _ _ before acked has =>
      (keeps before acked (old acked has)).imp_right lost
    guards := fun {t p} has config => by
      rcases added.1 has with before | ⟨rfl, -, rfl⟩
      · exact grows.guards inv before config
      have appended : (w.append i value).termLog (w.term i) = _ := if_pos rfl
      rw [own] at appended committed may
      rw [appended, at_append has.pos (Int.le_refl _), if_neg (by omega)] at config
      exact inv.newGuard grows appended committed (may.resolve_left (Quorums.noValue config)) }

/-! ## A follower replaces its log by a prefix of its term's log that it does not have yet -/

def copy (w : World) (i : ServerId) (l : Log) : World := { w with log := EXCEPT w.log i l }

theorem Inv.copy (inv : w.Inv) (follows : ¬ w.stands i ∧ ¬ w.leads i) (led : w.Led (w.term i))
    (new : Agree l (w.termLog (w.term i)) (Len l))
    (differs : ¬ Agree (w.log i) (w.termLog (w.term i)) (Len l)) : w.Moves i (w.copy i l) := by
  -- It keeps all that it shared with its term's log.
  have kept {k} (agree : Agree (w.log i) (w.termLog (w.term i)) k) :
      Agree l (w.termLog (w.term i)) k :=
    new.mono (Classical.byContradiction fun _ => differs agree.mono)
  have own : (w.copy i l).log i = l := except_same
  have other {j} (who : j ≠ i) : (w.copy i l).log j = w.log j := except_other who
  have ofCandidate {c} (candidate : w.stands c) := other (j := c) (by grind)
  refine ⟨by constructor <;> simp only [World.copy] <;> grind, by routine World.copy [], ?_⟩
  exact { inv with
    logTerms := fun j => by
      by_cases who : j = i
      · rw [who, own]
        intro has
        obtain ⟨led, le, agree⟩ := inv.termLogTerms _ (new.has has has.le)
        exact ⟨led, le, (new.mono has.le).trans agree⟩
      · rw [other who]
        exact inv.logTerms j
    leaderLog := by routine World.copy [inv.leaderLog]
    ackNow := fun {j k} => by
      have := @inv.ackNow j k
      routine World.copy []
    ackKept := fun {t j k} acked (has : Has (w.termLog t) t k) => by
      by_cases who : j = i
      · subst j
        rw [own]
        refine (inv.ackKept acked has).elim (fun had => ?_) .inr
        -- If it loses an entry, the leader of its term lacks it.
        by_cases inLeader : Has (w.termLog (w.term i)) t k
        · have shared := Fits.logMatching (inv.logTerms i) (inv.termLogTerms _) had inLeader
          exact .inl ((kept shared).symm.has inLeader)
        · exact .inr ⟨_, led, by grind [inv.ackTerm acked], Int.le_refl _, inLeader⟩
      · rw [other who]
        exact inv.ackKept acked has
    candidateLog := fun candidate => by
      rw [ofCandidate candidate]
      exact inv.candidateLog candidate
    voteUpToDate := fun candidate => by
      rw [ofCandidate candidate]
      exact inv.voteUpToDate candidate }

/-! ## A server acknowledges a prefix of its term's log that it has -/

def ack (w : World) (i : ServerId) (n : Int) : World :=
  { w with acked := fun t j k => w.acked t j k ∨ (t = w.term i ∧ j = i ∧ k ≤ n) }

theorem Inv.ack (inv : w.Inv) (led : w.Led (w.term i))
    (agree : Agree (w.log i) (w.termLog (w.term i)) n) : w.Moves i (w.ack i n) := by
  have grows : w.Grows (w.ack i n) := by constructor <;> simp +contextual [World.ack]
  refine ⟨grows, by simp +contextual [World.ack, Untouched], ?_⟩
  exact { inv with
    ackLed := fun acked => acked.elim inv.ackLed fun new => new.1 ▸ led
    ackTerm := by routine World.ack [inv.ackTerm]
    ackBound := by routine World.ack [inv.ackBound, agree.right]
    ackPrefix := fun acked le => acked.imp (inv.ackPrefix · le) (by grind)
    ackNow := by
      rintro j k (old | ⟨-, rfl, le⟩)
      · exact inv.ackNow old
      · exact agree.mono le
    ackKept := by
      rintro t j k (old | ⟨rfl, rfl, le⟩) has
      · exact inv.ackKept old has
      · exact .inl (agree.symm.has has)
    -- A server acknowledges nothing in a term before one in which it has voted.
    voteUpToDate := fun candidate ballot before acked =>
      inv.voteUpToDate candidate ballot before <| acked.resolve_right <| by
        have := inv.ballotTerm ballot
        simp only [World.ack] at *
        grind
    electors := fun elected => grows.won inv elected fun _ keeps _ _ before acked =>
      keeps before (acked.resolve_right (by grind))
    guards := grows.guards inv }
