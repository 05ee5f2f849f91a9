import ServerProof.Simulation.Consequences
/-! # How to show that a rule of a tracked server is a few moves -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

set_option hygiene false in
/-- Restates a condition on the world's server in terms of `k`. -/
macro "localize" : tactic => `(tactic|
  simp only [except_same, World.LeadsIn, Positions.MayVote, Positions.MayRejoin, Positions.request,
    Positions.after, A.applied, A.start, A.term, A.vote, A.role, A.log, A.commit, A.saved,
    A.rejoining, A.promisedTerm, A.promisedUntil, A.round, A.releasedTerm, A.longest, A.clock,
    A.earlier, A.last I, true_and, and_true, Int.le_refl])

/-- Proves a condition of a move. -/
macro "side" : tactic => `(tactic| (localize <;> first | assumption | omega | grind))

/-- The goal of each rule, from the world `w`. -/
abbrev EndsTracked (i : ServerId) (w : World) (a : Int) (k : Local) (w' : World) : Prop :=
  Extended w w' → ∃ s' a', a ≤ a' ∧ SameVars w' i s' a' k ∧ Tracked w' i s' a' k

theorem Can.endTracked (L : Tracked w i s a k) (A : SameVars w' i s a k')
    (tracked : Tracked w' i s a k → Tracked w' i s a k') : Can X i w' (EndsTracked i w a k') :=
  .done fun e => ⟨s, a, Int.le_refl _, A, tracked (L.ext e)⟩

set_option hygiene false in
/-- Shows that the world's variables are the server's. -/
macro "same_variables" : tactic => `(tactic| (
  refine ⟨⟨?_, ?_, ?_⟩, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_⟩
  case refine_3 => first | exact A.pending | (have := A.pending; dsimp only; grind)
  all_goals side))

set_option hygiene false in
macro "end_rule " tracked:term : tactic =>
  `(tactic| exact Can.endTracked L (by same_variables) fun L => $tracked)

set_option hygiene false in
/-- The rule takes no move. -/
macro "no_move " tracked:term : tactic =>
  `(tactic| exact Can.endTracked L { A with applied := A.applied } fun _ => $tracked)

/-- If the world tracks `k` and has caught up with its disk, then moves make it track `k'`. -/
def TakesMoves (X : Context) (i : ServerId) (k k' : Local) : Prop :=
  ∀ ⦃w a⦄, Sound X w → OutputInv X w i a k → SameVars w i k.stable a k → Tracked w i k.stable a k →
    min k.commit k.stable ≤ a → Can X i w (EndsTracked i w a k')

set_option hygiene false in
/-- Names the premises of `TakesMoves` and their consequences, and splits `rule` into its cases. -/
macro "begin_rule" : tactic => `(tactic| (
  intro w a S B A L caught
  have I := S.inv
  have t := I.pos.tree
  have N := B.numbers
  have bounds := A.bounds I
  have released := B.order.2.2.2
  have handed := L.handedOut
  have settled (h : k.Fenced) : k.commit ≤ a := by have := stable_fenced N h; omega
  unhygienic cases rule))
