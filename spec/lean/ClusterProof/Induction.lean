import Lean
/-!
# Tactics for inductive invariants

An invariant is a structure, and each field is preserved by a theorem of the same name. These
tactics state that theorem, and skip the steps that leave the field's variables unchanged.
-/
open Lean Elab Term Meta

/-- What a field of an invariant says of a state. -/
elab "clause% " field:ident state:term:max : term => do
  let e ← elabTermAndSynthesize (← `(@$field _ $state)) none
  return (← instantiateMVars (← inferType e)).bindingBody!

/--
Makes a goal for each kind of step that changes a variable of `old`, the same fact before the step.
-/
macro "steps " step:ident " from " old:term : tactic => `(tactic| (
  have old := $old
  cases $step:ident <;> first | with_reducible exact old | try dsimp only at *))

/-- The same, with the names that the step has in its definition. -/
macro "moves " step:ident " from " old:term : tactic => `(tactic| (
  have old := $old
  (unhygienic cases $step:ident) <;> first | with_reducible exact old | try dsimp only at *))
