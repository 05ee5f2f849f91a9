import Proof.Chosen
/-!
# The history only grows

So what is known of it stays true. That is why a message stays genuine however late it arrives.
-/
namespace Tla.World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w w' w'' : World} {l : Log} {t u k n p : Int} {i : ServerId}

/-- What no move takes back. -/
structure Grows (w w' : World) : Prop where
  term : ∀ j, w.term j ≤ w'.term j
  /-- Nobody becomes a candidate within a term, and a candidate keeps its log. -/
  stands : ∀ {j}, w'.stands j → w'.term j = w.term j → w.stands j ∧ w'.log j = w.log j
  ballot : ∀ {t v c}, w.ballot t v c → w'.ballot t v c
  elected : ∀ {t i}, w.elected t i → w'.elected t i
  acked : ∀ {t j k}, w.acked t j k → w'.acked t j k
  termLog : ∀ {t l k}, w.Led t → Agree l (w.termLog t) k → Agree l (w'.termLog t) k

namespace Grows

theorem led (g : w.Grows w') (led : w.Led t) : w'.Led t := led.imp fun _ => g.elected

theorem fits (g : w.Grows w') (fits : w.Fits l u) : w'.Fits l u := fun has =>
  let ⟨led, le, agree⟩ := fits has
  ⟨g.led led, le, g.termLog led agree⟩

theorem chosenAt (g : w.Grows w') (inv : w.Inv) (chosen : w.ChosenAt t k n) : w'.ChosenAt t k n :=
  have ⟨has, le, short, acks⟩ := chosen
  have agree := g.termLog (inv.chosenLed ⟨n, chosen⟩) (.refl short)
  ⟨agree.has has, le, agree.right, (acks.agree agree).mono fun _ => g.acked⟩

theorem committed (g : w.Grows w') (inv : w.Inv) (h : w.Committed u l n) : w'.Committed u l n :=
  h.imp_right fun ⟨t, k, chosen, le, short, agree⟩ =>
    ⟨t, k, chosen.imp fun _ => g.chosenAt inv, le, short, g.termLog (inv.chosenLed chosen) agree⟩

theorem guards (g : w.Grows w') (inv : w.Inv) (has : Has (w.termLog t) t p)
    (config : IsConfig (w'.termLog t p).value) : ∃ f, w'.Guard (w'.termLog t) p f :=
  have agree := g.termLog (Fits.led (inv.termLogTerms t) has) (.refl has.le)
  have ⟨f, x, n, former, own, guard, chosen, rest⟩ := inv.guards has (agree.same p has.pos ▸ config)
  ⟨f, Guard.agree ⟨x, n, former, own, guard, g.chosenAt inv chosen, rest⟩ agree⟩

/-- An election stays won, if its voters acknowledge nothing more in earlier terms. -/
theorem won (g : w.Grows w') (inv : w.Inv) (elected : w.elected u i)
    (still : ∀ {l v}, u ≤ w.term v → w.Keeps l u v → w'.Keeps l u v) : w'.Won u i :=
  have ⟨l, agree, fits, votes⟩ := inv.electors elected
  ⟨l, g.termLog ⟨i, elected⟩ agree, g.fits fits,
    votes.mono fun _ ⟨ballot, keeps⟩ => ⟨g.ballot ballot, still (inv.ballotTerm ballot).1 keeps⟩⟩

end Grows

/-- Server `j` is as before, and has not voted. -/
def Untouched (w w' : World) (j : ServerId) : Prop :=
  w'.term j = w.term j ∧ w'.log j = w.log j ∧ (w'.stands j ↔ w.stands j) ∧
    (w'.leads j ↔ w.leads j) ∧ ∀ t c, w'.ballot t j c → w.ballot t j c

/-- Moves of server `i` lead to `w'`, where the invariant holds. -/
structure Moves (w : World) (i : ServerId) (w' : World) : Prop where
  grows : w.Grows w'
  others : ∀ {j}, j ≠ i → Untouched w w' j
  inv : w'.Inv

theorem Inv.stay (inv : w.Inv) : w.Moves i w :=
  ⟨by constructor <;> simp +contextual, by simp [Untouched], inv⟩

theorem Moves.trans (first : w.Moves i w') (second : w'.Moves i w'') : w.Moves i w'' :=
  have g := first.grows
  have g' := second.grows
  { grows.term j := Int.le_trans (g.term j) (g'.term j)
    grows.stands {j} := by grind [g.term j, g'.term j, @g.stands j, @g'.stands j]
    grows.ballot := g'.ballot ∘ g.ballot
    grows.elected := g'.elected ∘ g.elected
    grows.acked := g'.acked ∘ g.acked
    grows.termLog led := g'.termLog (g.led led) ∘ g.termLog led
    others other := by
      have := first.others other
      have := second.others other
      grind [Untouched]
    inv := second.inv }
