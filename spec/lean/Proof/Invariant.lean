import Proof.Logs
/-!
# The invariant

It is that of `RaftInduction.tla` on votes, logs and acknowledgements, with the same names. Since
members may change, `electors` and `guards` replace `LaterLeaders`, as in `AnyRaftInduction.tla`.

It speaks of a `World`: what the servers store, and the history of the run. Messages and volatile
variables come later, in `Simulation.lean`.
-/
namespace Tla
set_option linter.unusedSectionVars false
variable [Constants] [Quorums]

structure World where
  term : ServerId → Int
  log : ServerId → Log
  /-- The server is a candidate. -/
  stands : ServerId → Prop
  leads : ServerId → Prop
  /-- In this term, this voter has voted for this candidate. -/
  ballot : Int → ServerId → ServerId → Prop
  elected : Int → ServerId → Prop
  /-- The log of the term's leader, as it last was in that term. -/
  termLog : Int → Log
  /-- In this term, this server has acknowledged the term's log up to this index. -/
  acked : Int → ServerId → Int → Prop

namespace World
variable (w : World)

/-- Term `t` has had a leader. -/
def Led (t : Int) : Prop := ∃ i, w.elected t i

/-- A quorum of the configuration that term `t` had with `n` entries acknowledged its own at `k`. -/
def ChosenAt (t k n : Int) : Prop :=
  Has (w.termLog t) t k ∧ k ≤ n ∧ n ≤ Len (w.termLog t) ∧ Decides (w.termLog t) n (w.acked t · k)

def Chosen (t k : Int) : Prop := ∃ n, w.ChosenAt t k n

/-- After term `t` and up to term `u`, a leader was elected without the entry of `t` at `k`. -/
def LostBy (u t k : Int) : Prop := ∃ x, w.Led x ∧ t < x ∧ x ≤ u ∧ ¬ Has (w.termLog x) t k

/-- Up to each entry, the log equals the log of that entry's term, which is at most `u`. -/
def Fits (l : Log) (u : Int) : Prop :=
  ∀ {t k}, Has l t k → w.Led t ∧ t ≤ u ∧ Agree l (w.termLog t) k

/-- Up to index `n`, the log is that of a term up to `u` which has a chosen entry there or later. -/
def Committed (u : Int) (l : Log) (n : Int) : Prop :=
  n ≤ 0 ∨ ∃ t k, w.Chosen t k ∧ t ≤ u ∧ n ≤ k ∧ Agree l (w.termLog t) n

/--
The entry at `g` is a guard of the configuration at `p`: in the same term, and before that was
appended, it was chosen by the former configuration, which overlaps the one at `p`.
-/
def Guard (l : Log) (p g : Int) : Prop :=
  ∃ t n former, Has l t p ∧ Has l t g ∧ w.ChosenAt t g n ∧ n < p ∧
    Last l (p - 1) former ∧ former ≤ g ∧ Overlap (configAt l former) (configAt l p)

/-- The log has what `v` acknowledged before term `u`, unless a leader in between lacks it. -/
def Keeps (l : Log) (u : Int) (v : ServerId) : Prop :=
  ∀ {t k}, t < u → w.acked t v k → Has (w.termLog t) t k → Has l t k ∨ w.LostBy (u - 1) t k

/-- The log with which `i` was elected in term `u`, and its voters. -/
def Won (u : Int) (i : ServerId) : Prop :=
  ∃ l, Agree l (w.termLog u) (Len l) ∧ w.Fits l (u - 1) ∧
    Decides l (Len l) fun v => w.ballot u v i ∧ w.Keeps l u v

structure Inv : Prop where
  termNat : ∀ i, 0 ≤ w.term i
  -- Elections.
  ballotTerm : ∀ {t v c}, w.ballot t v c → t ≤ w.term v ∧ t ≤ w.term c
  oneBallot : ∀ {t v c d}, w.ballot t v c → w.ballot t v d → c = d
  leaderTerm : ∀ {t i}, w.elected t i → 1 ≤ t ∧ t ≤ w.term i
  electionSafety : ∀ {t i j}, w.elected t i → w.elected t j → i = j
  leaderLed : ∀ {i}, w.leads i → w.elected (w.term i) i
  candidateNotLed : ∀ {i}, w.stands i → 1 ≤ w.term i ∧ ¬ w.elected (w.term i) i
  electors : ∀ {u i}, w.elected u i → w.Won u i
  -- Logs are not compared with each other, but with the logs of terms.
  logTerms : ∀ i, w.Fits (w.log i) (w.term i)
  termLogTerms : ∀ u, w.Fits (w.termLog u) u
  candidateLog : ∀ {i}, w.stands i → w.Fits (w.log i) (w.term i - 1)
  leaderLog : ∀ {i}, w.leads i → w.log i = w.termLog (w.term i)
  values : ∀ {t k}, Has (w.termLog t) t k →
    IsConfig (w.termLog t k).value ∨ (w.termLog t k).value ∈ Value ∨ (w.termLog t k).value = NoOp
  guards : ∀ {t p}, Has (w.termLog t) t p → IsConfig (w.termLog t p).value →
    ∃ g, w.Guard (w.termLog t) p g
  -- Acknowledgements.
  ackLed : ∀ {t j k}, w.acked t j k → w.Led t
  ackTerm : ∀ {t j k}, w.acked t j k → t ≤ w.term j
  ackBound : ∀ {t j k}, w.acked t j k → k ≤ Len (w.termLog t)
  ackPrefix : ∀ {t j k n}, w.acked t j n → k ≤ n → w.acked t j k
  ackNow : ∀ {j k}, w.acked (w.term j) j k → Agree (w.log j) (w.termLog (w.term j)) k
  /-- A server loses an entry that it acknowledged only if a later leader's log lacked it. -/
  ackKept : ∀ {t j k}, w.acked t j k → Has (w.termLog t) t k →
    Has (w.log j) t k ∨ w.LostBy (w.term j) t k
  /-- A candidate has what its voters acknowledged, or some leader in between lacked it. -/
  voteUpToDate : ∀ {t v c k}, w.stands c → w.ballot (w.term c) v c → t < w.term c →
    w.acked t v k → Has (w.termLog t) t k → Has (w.log c) t k ∨ w.LostBy (w.term c) t k

variable {w} {a b l : Log} {t u k n p g : Int}

/-! ## What follows at once -/

theorem Inv.led_pos (inv : w.Inv) (led : w.Led t) : 1 ≤ t :=
  led.elim fun _ elected => (inv.leaderTerm elected).1

theorem Fits.led (fits : w.Fits l u) (has : Has l t k) : w.Led t := (fits has).1
theorem Fits.le (fits : w.Fits l u) (has : Has l t k) : t ≤ u := (fits has).2.1
theorem Fits.agree (fits : w.Fits l u) (has : Has l t k) : Agree l (w.termLog t) k := (fits has).2.2

/-- Two logs with an entry of the same term and index both agree with that term's log up to it. -/
theorem Fits.logMatching (fitsA : w.Fits a u) (fitsB : w.Fits b n) (inA : Has a t k)
    (inB : Has b t k) : Agree a b k :=
  (Fits.agree fitsA inA).trans (Fits.agree fitsB inB).symm

/-- Terms never fall within a log. -/
theorem Inv.sorted (inv : w.Inv) (fits : w.Fits l n) (first : Has l t k) (second : Has l u p)
    (le : k ≤ p) : t ≤ u :=
  Fits.le (inv.termLogTerms u) ((Fits.agree fits second).has first)

theorem ChosenAt.has (h : w.ChosenAt t k n) : Has (w.termLog t) t k := h.1
theorem ChosenAt.le (h : w.ChosenAt t k n) : k ≤ n := h.2.1
theorem ChosenAt.short (h : w.ChosenAt t k n) : n ≤ Len (w.termLog t) := h.2.2.1
theorem Chosen.has (h : w.Chosen t k) : Has (w.termLog t) t k := h.elim fun _ => ChosenAt.has
theorem Inv.chosenLed (inv : w.Inv) (h : w.Chosen t k) : w.Led t :=
  Fits.led (inv.termLogTerms t) h.has

theorem Guard.agree (h : w.Guard a p g) (agree : Agree a b p) : w.Guard b p g := by
  obtain ⟨t, n, former, config, guard, chosen, earlier, last, covers, overlap⟩ := h
  have := chosen.le
  have := config.pos
  have := last.le
  refine ⟨t, n, former, agree.has config, agree.has guard, chosen, earlier,
    last.agree agree.mono, covers, ?_⟩
  rwa [agree.configAt last.nonneg, agree.configAt (p := p) (by omega)]

theorem Committed.mono {u' : Int} (h : w.Committed u a n) (agree : Agree b a k)
    (le : k ≤ n := by omega) (later : u ≤ u' := by omega) : w.Committed u' b k := by
  rcases h with _ | ⟨t, x, chosen, _, _, ofTerm⟩
  · exact .inl (by omega)
  · exact .inr ⟨t, x, chosen, by omega, by omega, agree.trans ofTerm.mono⟩

theorem Committed.len (h : w.Committed u a n) : n ≤ Len a := by grind [Committed, Agree]

/-- What is committed is committed up to any lower index, too. -/
theorem Committed.shorter (h : w.Committed u a n) (le : k ≤ n) : w.Committed u a k :=
  h.mono (.refl (Int.le_trans le h.len))
