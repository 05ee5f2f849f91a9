import Proof.Invariant
/-!
# A chosen entry is never lost

The consequences of the invariant in one state. They are the heart of the proof: two logs that have
each other's guards decide by quorums that meet (`guardsMeet`). So no leader is the first to lack a
chosen entry (`lacksNone`), and no term has two leaders (`electorsMeet`).
-/
namespace Tla.World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w : World} {a b l : Log} {t u k n m p q f g : Int}

/-- The configuration at `p` has the guard `g`, or is the initial one, which needs none. -/
def Guarded (w : World) (l : Log) (p g : Int) : Prop := (p = 0 ∧ g = 0) ∨ w.Guard l p g

/-- The log has all that was chosen before term `u`. -/
def Complete (w : World) (l : Log) (u : Int) : Prop := ∀ {t k}, t < u → w.Chosen t k → Has l t k

/-- The log has all that was chosen before term `u` and that `v` has acknowledged. -/
def Covers (w : World) (l : Log) (u : Int) (v : ServerId) : Prop :=
  ∀ {t k}, t < u → w.acked t v k → w.Chosen t k → Has l t k

/-- Every log has a guard for its configuration, since the log of that entry's term has. -/
theorem Inv.guarded (inv : w.Inv) (fits : w.Fits l u) (last : Last l n p) (le : n ≤ Len l) :
    ∃ g, w.Guarded l p g := by
  by_cases initial : p = 0
  · exact ⟨0, .inl ⟨initial, rfl⟩⟩
  have has : Has l (l p).term p := by grind [Has, last.nonneg, last.le]
  have agree := Fits.agree fits has
  have config := last.isConfig.resolve_left initial
  obtain ⟨g, guard⟩ := inv.guards (agree.has has) (agree.same p has.pos ▸ config)
  exact ⟨g, .inr (guard.agree agree.symm)⟩

theorem Guarded.le (h : w.Guarded l p g) : g ≤ p := by
  rcases h with _ | ⟨_, _, _, -, -, chosen, _, -⟩
  · omega
  · have := chosen.le
    omega

/--
If each log has the guard of the other's last configuration, these are the same, or one follows the
other. So their quorums meet.
-/
theorem Inv.guardsMeet (inv : w.Inv) (fitsA : w.Fits a t) (fitsB : w.Fits b u)
    (lastA : Last a n p) (lastB : Last b m q)
    (guardA : w.Guarded a p g) (guardB : w.Guarded b q f)
    (inB : Agree a b g ∧ g ≤ m) (inA : Agree a b f ∧ f ≤ n) :
    Overlap (configAt a p) (configAt b q) := by
  obtain ⟨upToG, _⟩ := inB
  obtain ⟨upToF, _⟩ := inA
  have agree : Agree a b (max g f) := by grind
  have := lastA.le
  have := lastB.le
  have := guardA.le
  have := guardB.le
  by_cases sharedA : p ≤ max g f <;> by_cases sharedB : q ≤ max g f
  · -- Both configurations are in the common part, so they are the same.
    exact lastA.unique lastB agree ▸ lastA.overlap
  · -- Only that of `b` is beyond it. It follows that of `a`.
    obtain ⟨_, _, _, -, -, -, -, former, _, overlap⟩ := guardB.resolve_left (by omega)
    exact lastA.unique former agree ▸ overlap
  · -- Only that of `a` is beyond it.
    obtain ⟨_, _, _, -, -, -, -, former, _, overlap⟩ := guardA.resolve_left (by omega)
    exact former.unique lastB agree ▸ Overlap.symm overlap
  · -- Both are beyond it. Each log has an entry of the other's term before, so the terms are equal,
    -- and both are the next configuration in the log of that term.
    obtain ⟨x, _, _, configA, ownA, -, -, formerA, _, -⟩ := guardA.resolve_left (by omega)
    obtain ⟨y, _, _, configB, ownB, -, -, formerB, _, -⟩ := guardB.resolve_left (by omega)
    obtain rfl : x = y := Int.le_antisymm
      (inv.sorted fitsB (upToG.has ownA) configB (by omega))
      (inv.sorted fitsA (upToF.symm.has ownB) configA (by omega))
    have both : Agree a b (min p q) :=
      ((Fits.agree fitsA configA).mono (Int.min_le_left p q)).trans
        ((Fits.agree fitsB configB).mono (Int.min_le_right p q)).symm
    obtain rfl : p = q := by
      have := both.2.2 p configA.pos
      have := both.2.2 q configB.pos
      have := formerA.noLater q
      have := formerB.noLater p
      grind [lastA.isConfig, lastB.isConfig, configA.pos, configB.pos]
    exact lastA.unique lastB both ▸ lastA.overlap

/--
The key step: whoever wins an election lacks no chosen entry, if no earlier leader does.

Take a chosen entry that the winner lacks, chosen with the shortest log. The winner's log and that
log have each other's guards. So one of the winner's voters acknowledged the entry.
-/
theorem Inv.lacksNone (inv : w.Inv) (fits : w.Fits l (u - 1))
    (earlier : ∀ {x}, w.Led x → x < u → w.Complete (w.termLog x) x)
    (votes : Decides l (Len l) (w.Covers l u)) : w.Complete l u := by
  rintro t k before ⟨n, chosen⟩
  induction size : n.toNat using Nat.strongRecOn generalizing t k n with | _ _ shorter
  refine Classical.byContradiction fun lacks => ?_
  have ⟨has, _, short, p, lastOfTerm, acks⟩ := chosen
  obtain ⟨q, lastOfWinner, votes⟩ := votes
  have fitsTerm : w.Fits (w.termLog t) t := inv.termLogTerms t
  obtain ⟨g, guardOfTerm⟩ := inv.guarded fitsTerm lastOfTerm short
  obtain ⟨f, guardOfWinner⟩ := inv.guarded fits lastOfWinner (Int.le_refl _)
  have := has.pos
  have := lastOfTerm.le
  have := len_nonneg l
  -- The guard in the term's log was chosen with a shorter log, so the winner has it.
  have inWinner : Agree (w.termLog t) l g ∧ g ≤ Len l := by
    rcases guardOfTerm with ⟨-, rfl⟩ | ⟨x, m, -, -, guard, guardChosen, _, -⟩
    · exact ⟨.empty, by omega⟩
    have := Fits.le fitsTerm guard
    have also := shorter _ (by omega) (by omega) m guardChosen rfl
    exact ⟨Fits.logMatching fitsTerm fits guard also, also.le⟩
  have inTerm : Agree (w.termLog t) l f ∧ f ≤ n := by
    rcases guardOfWinner with ⟨-, rfl⟩ | ⟨x, m, -, config, guard, guardChosen, _, -⟩
    · exact ⟨.empty, by omega⟩
    obtain ⟨led, _, agree⟩ := fits config
    by_cases older : x < t
    · -- The winner's guard is of an older term, so the leader of `t` had it.
      have also := earlier (Fits.led fitsTerm has) before older ⟨m, guardChosen⟩
      have := inv.sorted fitsTerm has also
      exact ⟨Fits.logMatching fitsTerm fits also guard, by omega⟩
    · -- Otherwise its leader had the entry, behind the configuration. So that is of term `t`, too.
      have kept : Has (w.termLog x) t k :=
        if same : x = t then same ▸ has else earlier led (by omega) (by omega) ⟨n, chosen⟩
      have : q < k := Classical.byContradiction fun _ => lacks (agree.symm.has kept)
      have := inv.sorted (inv.termLogTerms x) (agree.has config) kept
      obtain rfl : x = t := by omega
      have := guardChosen.le
      exact ⟨agree.symm.mono, by omega⟩
  have ⟨v, acked, covers⟩ := inv.guardsMeet fitsTerm fits lastOfTerm lastOfWinner
    guardOfTerm guardOfWinner inWinner inTerm acks votes
  exact lacks (covers before acked ⟨n, chosen⟩)

/-- Each leader has all that was chosen in earlier terms, by induction on the term. -/
theorem Inv.leaderCompleteness (inv : w.Inv) (led : w.Led u) : w.Complete (w.termLog u) u := by
  induction size : u.toNat using Nat.strongRecOn generalizing u with | _ _ smaller
  have := inv.led_pos led
  have earlier {x} (led : w.Led x) (_ : x < u) : w.Complete (w.termLog x) x :=
    smaller _ (by omega) led rfl
  obtain ⟨_, elected⟩ := led
  obtain ⟨l, agree, fits, votes⟩ := inv.electors elected
  have covers : Decides l (Len l) (w.Covers l u) :=
    votes.mono fun v ⟨_, keeps⟩ _ _ before acked chosen =>
      (keeps before acked chosen.has).resolve_right fun ⟨_, led, later, _, lacks⟩ =>
        lacks (earlier led (by omega) later chosen)
  intro t k before chosen
  have has := inv.lacksNone fits earlier covers before chosen
  exact agree.has has has.le

theorem Inv.notLost (inv : w.Inv) (chosen : w.Chosen t k) : ¬ w.LostBy u t k :=
  fun ⟨_, led, later, _, lacks⟩ => lacks (inv.leaderCompleteness led later chosen)

/-- A chosen entry, and all before it, is in the log of every term from its own on. -/
theorem Inv.chosenKept (inv : w.Inv) (chosen : w.Chosen t k) (led : w.Led u) (le : t ≤ u) :
    Agree (w.termLog t) (w.termLog u) k :=
  Fits.logMatching (inv.termLogTerms t) (inv.termLogTerms u) chosen.has <|
    if same : t = u then same ▸ chosen.has else inv.leaderCompleteness led (by omega) chosen

/-- Two winners of one term have a voter in common: each has the other's guard, which is chosen. -/
theorem Inv.electorsMeet {s s' : ServerId → Prop} (inv : w.Inv)
    (fitsA : w.Fits a (u - 1)) (fitsB : w.Fits b (u - 1))
    (votesA : Decides a (Len a) fun v => s v ∧ w.Covers a u v)
    (votesB : Decides b (Len b) fun v => s' v ∧ w.Covers b u v) : ∃ v, s v ∧ s' v := by
  have shared {a b p g} {s : ServerId → Prop} (fitsA : w.Fits a (u - 1)) (fitsB : w.Fits b (u - 1))
      (votes : Decides b (Len b) fun v => s v ∧ w.Covers b u v) (guard : w.Guarded a p g) :
      Agree a b g := by
    have complete : w.Complete b u :=
      inv.lacksNone fitsB (fun led _ => inv.leaderCompleteness led) (votes.mono fun _ => And.right)
    rcases guard with ⟨-, rfl⟩ | ⟨_, n, -, -, has, chosen, -⟩
    · exact .empty
    · have := Fits.le fitsA has
      exact Fits.logMatching fitsA fitsB has (complete (by omega) ⟨n, chosen⟩)
  have ⟨p, lastA, quorumA⟩ := votesA
  have ⟨q, lastB, quorumB⟩ := votesB
  obtain ⟨g, guardA⟩ := inv.guarded fitsA lastA (Int.le_refl _)
  obtain ⟨f, guardB⟩ := inv.guarded fitsB lastB (Int.le_refl _)
  have inB := shared fitsA fitsB votesB guardA
  have inA := (shared fitsB fitsA votesA guardB).symm
  have ⟨v, ofA, ofB⟩ := inv.guardsMeet fitsA fitsB lastA lastB guardA guardB
    ⟨inB, inB.right⟩ ⟨inA, inA.left⟩ quorumA quorumB
  exact ⟨v, ofA.1, ofB.1⟩

/-- A log that is up to date has the voter's entries, or a leader lacked them. -/
theorem Inv.upToDate {c v} (inv : w.Inv) (has : Has (w.log v) t k)
    (newer : UpToDate (lastTerm (w.log c)) (Len (w.log c)) (w.log v)) :
    Has (w.log c) t k ∨ w.LostBy (w.term c) t k := by
  have endV : Has (w.log v) (lastTerm (w.log v)) (Len (w.log v)) := by grind [Has, lastTerm]
  have := inv.sorted (inv.logTerms v) has endV has.le
  have := inv.led_pos (Fits.led (inv.logTerms v) has)
  have endC : Has (w.log c) (lastTerm (w.log c)) (Len (w.log c)) := by
    grind [Has, lastTerm, UpToDate]
  obtain ⟨led, le, agree⟩ := inv.logTerms c endC
  rcases newer with laterTerm | ⟨sameTerm, longer⟩
  · -- The leader of the candidate's last term had the entry before its own, or lacked it.
    by_cases kept : Has (w.termLog (lastTerm (w.log c))) t k
    · have := inv.sorted (inv.termLogTerms _) (agree.has endC) kept
      exact .inl (agree.symm.has kept)
    · exact .inr ⟨_, led, by omega, le, kept⟩
  · -- Both logs are prefixes of the same term's log, and the candidate's is no shorter.
    have ofVoter := Fits.agree (inv.logTerms v) endV
    exact .inl ((ofVoter.trans (sameTerm ▸ agree.symm.mono longer)).has has has.le)

/-! ## What is committed -/

/-- Later leaders have it. -/
theorem Inv.leaderHas (inv : w.Inv) (committed : w.Committed t a n) (led : w.Led u) (le : t ≤ u) :
    Agree a (w.termLog u) n := by
  rcases committed with _ | ⟨_, _, chosen, _, _, agree⟩
  · exact .empty
  · exact agree.trans (inv.chosenKept chosen led (by omega)).mono

/-- Any two committed prefixes agree. -/
theorem Inv.committedAgree (inv : w.Inv) (inA : w.Committed t a n) (inB : w.Committed u b k)
    (le : k ≤ n) : Agree a b k := by
  rcases inA with _ | ⟨x, _, chosenA, _, _, agreeA⟩
  · exact .empty
  rcases inB with _ | ⟨y, _, chosenB, _, _, agreeB⟩
  · exact .empty
  refine (agreeA.mono le).trans (.trans ?_ agreeB.symm)
  rcases Int.le_total x y with order | order
  · exact (inv.chosenKept chosenA (inv.chosenLed chosenB) order).mono
  · exact (inv.chosenKept chosenB (inv.chosenLed chosenA) order).symm.mono

/-- The quorum that acknowledged it still stores it. -/
theorem Inv.survives (inv : w.Inv) (committed : w.Committed u a n) (pos : 1 ≤ n) :
    ∃ config, Quorum config fun j => Agree (w.log j) a n := by
  rcases committed with _ | ⟨t, k, chosen, _, short, agree⟩
  · omega
  have ⟨_, has, _, _, _, _, acks⟩ := chosen
  refine ⟨_, Quorums.mono acks fun j acked => ?_⟩
  have kept := (inv.ackKept acked has).resolve_right (inv.notLost chosen)
  exact ((Fits.agree (inv.logTerms j) kept).mono short).trans agree.symm
