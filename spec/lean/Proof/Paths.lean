import Lean
import Trusted.Tla
/-!
# The tactic `paths`

It takes a formula apart by its operators, not by the positions of its conjuncts.
-/
open Lean Elab Tactic Meta
namespace Tla

theorem ite_cases {c p q : Prop} {_ : Decidable c} (h : if c then p else q) :
    c ∧ p ∨ ¬ c ∧ q := by grind

/-- One of these arms is taken. -/
def SomeArm (arms : List (Option Bool)) : Prop := some true ∈ arms
/-- None of these arms has a true guard. -/
def NoArm (arms : List (Option Bool)) : Prop := some true ∉ arms ∧ some false ∉ arms

section
variable {arms : List (Option Bool)} {guard value : Prop} {_ : Decidable guard}
  {_ : Decidable value}

theorem CASE.withOther (h : CASE arms (Arm True value)) : SomeArm arms ∨ NoArm arms ∧ value := by
  grind [CASE, Arm, SomeArm, NoArm]
theorem CASE.withoutOther (h : CASE arms none) : SomeArm arms ∨ NoArm arms := by
  grind [CASE, SomeArm, NoArm]
theorem SomeArm.cons (h : SomeArm (Arm guard value :: arms)) : guard ∧ value ∨ SomeArm arms := by
  grind [Arm, SomeArm]
theorem SomeArm.nil (h : SomeArm []) : False := nomatch h
theorem NoArm.cons (h : NoArm (Arm guard value :: arms)) : ¬ guard ∧ NoArm arms := by
  by_cases value <;> grind [Arm, NoArm]
end

/-- Splits conjunctions, disjunctions, `∃`, IF and CASE in the hypotheses, until none is left. -/
partial def splitPaths (goal : MVarId) : MetaM (List MVarId) := goal.withContext do
  for hypothesis in ← getLCtx do
    if hypothesis.isImplementationDetail then continue
    let head := (← instantiateMVars hypothesis.type).cleanupAnnotations.getAppFn.constName
    if head ∈ [``And, ``Or, ``Exists, ``False] then
      return ← (← goal.cases hypothesis.fvarId).toList.flatMapM (splitPaths ·.mvarId)
    for (operator, rule) in [(``ite, ``ite_cases), (``CASE, ``CASE.withOther),
        (``CASE, ``CASE.withoutOther), (``SomeArm, ``SomeArm.cons), (``SomeArm, ``SomeArm.nil),
        (``NoArm, ``NoArm.cons)] do
      if head == operator then
        if let some parts ← observing? (mkAppM rule #[hypothesis.toExpr]) then
          return ← splitPaths (← goal.replace hypothesis.fvarId parts).mvarId
  return [goal]

/-- Makes one goal for each path through the actions in the hypotheses. -/
elab "paths" : tactic => liftMetaTactic splitPaths
