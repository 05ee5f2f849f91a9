import Lean.Elab.Tactic.Simp
import Lean.Meta.Tactic.Delta
import CoreProof.Logic.Wp
/-!
# The `execute` tactic, which runs a method symbolically

It applies the rules of `Wp.lean` along every path, and leaves a goal at the end of each path and at
each loop. For a call of `f`, it uses the lemma `f.safe` or `f.bounded` if there is one, and else
inlines `f`. The kernel checks the resulting proof, so a mistake here cannot prove anything false.
-/
namespace Jdk.Execute
open Lean Meta Elab Tactic

structure Tools where
  /-- The last parts of the names of the lemmas to use. -/
  suffixes : List Name
  /-- Reduces projections of updated heaps, to keep terms small. -/
  normalize : Expr → MetaM Expr
  /-- Simplifies a branch condition. -/
  simplify : Expr → MetaM Simp.Result

/-- Proves the goal by `rule`, whose only premise becomes the new goal. -/
def reduceTo (goal : MVarId) (rule premise : Expr) : MetaM MVarId := do
  let next ← mkFreshExprSyntheticOpaqueMVar premise
  goal.assign (rule.app next)
  return next.mvarId!

def findHypothesis (type : Expr) : MetaM (Option Expr) := do
  (← getLCtx).findDeclRevM? fun decl =>
    return if decl.type == type && !decl.isImplementationDetail then some decl.toExpr else none

theorem infeasible (c yes no : Prop) (isYes : c = yes) (isNo : (¬c) = no) (goal : Prop) :
    (no → yes → goal) ∧ (yes → no → goal) := by
  subst isYes isNo
  exact ⟨fun a b => (a b).elim, fun a b => (b a).elim⟩

/-- Splits an `if`, and closes an arm whose condition is false or contradicts a hypothesis. -/
def branch (tools : Tools) (goal : MVarId) (rule condition : Expr) : MetaM (List MVarId) := do
  let yes ← tools.simplify condition
  let no ← tools.simplify (mkNot condition)
  let facts := #[yes.expr, no.expr, ← yes.getProof' condition, ← no.getProof' (mkNot condition)]
  let (arms, _) ← forallMetaBoundedTelescope (← inferType (mkAppN rule facts)) 2 .syntheticOpaque
  goal.assign (mkAppN rule (facts ++ arms))
  [0, 1].filterMapM fun k => do
    let arm := arms[k]!.mvarId!
    let target := (← arm.getType).bindingBody!
    if facts[k]!.isFalse then
      arm.assign (.app (.const ``False.elim [.zero]) target)
      return none
    if let some opposite ← findHypothesis facts[1 - k]! then
      let both := mkAppN (mkConst ``infeasible) (#[condition] ++ facts ++ #[target])
      arm.assign (.app (.proj ``And k both) opposite)
      return none
    return some (← arm.intro1).2

/-- Applies a method's lemma. Each precondition that is not a hypothesis becomes a goal. -/
def useLemma (tools : Tools) (goal : MVarId) (name : Name) (m E Q h : Expr) :
    MetaM (List MVarId) := do
  let (premises, binders, conclusion) ← forallMetaTelescope (← inferType (mkConst name))
  let #[_, _, _, m', E', Q', h'] := conclusion.getAppArgs | throwError "{name} is not about wp"
  unless (← isDefEq m' m) && (← isDefEq h' h) do throwError "{name} does not fit {m}"
  let mut goals := #[]
  for premise in premises, binder in binders do
    let id := premise.mvarId!
    if binder.isInstImplicit then
      id.assign (← synthInstance (← id.getType))
    else if binder.isExplicit then
      let type ← tools.normalize (← instantiateMVars (← id.getType))
      id.setType type
      let head := type.getForallBody.getAppFn
      if head == Q' || head == E' then goals := goals.push (id, type.getNumHeadForalls)
      else unless ← withReducible id.assumptionCore do goals := goals.push (id, 0)
  -- The postconditions contain the rest of the method, so they are assigned after normalizing.
  if E'.isMVar then E'.mvarId!.assign E
  Q'.mvarId!.assign Q
  goal.assign (mkAppN (mkConst name) premises)
  goals.toList.mapM fun (id, guarantees) => do
    id.setType (← instantiateMVars (← id.getType))
    return (← id.introN guarantees).2

theorem wp_some (pass σ α E Q h) (o : Option α) (a) (is : o = some a) (post : Q a h) :
    @wp pass σ α (nonNull o) E Q h := is ▸ wp_pure a post

/-- The value of an option, if this path has already named it. -/
def valueOf (option : Expr) : MetaM (Option (Expr × Expr)) := do
  if let mkApp2 (.const ``Option.some _) _ a := option then return some (a, ← mkEqRefl option)
  (← getLCtx).findDeclRevM? fun decl => do
    let some (_, left, mkApp2 (.const ``Option.some _) _ a) := (← instantiateMVars decl.type).eq?
      | return none
    return if left == option then some (a, decl.toExpr) else none

/-- Executes one operation. Returns `none` at a loop, a `match` or the end of a path. -/
def step (tools : Tools) (goal : MVarId) (target : Expr) : MetaM (Option (List MVarId)) := do
  let_expr wp pass σ α m E Q h := target | return none
  let m ← whnfCore m
  let args := m.getAppArgs
  let some name := m.getAppFn.constName? | return none
  if name == ``nonNull then
    if let some (a, is) ← valueOf (← tools.normalize args[2]!) then
      let rule := mkAppN (mkConst ``wp_some) #[pass, σ, α, E, Q, h, args[2]!, a, is]
      return some [← reduceTo goal rule (Q.beta #[a, h])]
  for suffix in tools.suffixes do
    if (← getEnv).contains (name ++ suffix) then
      return some (← useLemma tools goal (name ++ suffix) m E Q h)
  let rule (name : Name) (more) := mkAppN (mkConst name) (#[pass, σ, E, h, α, Q] ++ more)
  let applyRule (rule : Expr) := do
    return some [← reduceTo goal rule (← inferType rule).bindingDomain!]
  let returning (result : Expr) := do return Q.beta #[← tools.normalize result, h]
  match_expr m with
  | Bind.bind _ _ β _ first rest => applyRule (rule ``wp_bind #[β, first, rest])
  | Jdk.throw _ _ why => applyRule (rule ``wp_throw #[why])
  | Pure.pure _ _ _ a => return some [← reduceTo goal (rule ``wp_pure #[a]) (← returning a)]
  | Jdk.read _ _ f =>
    return some [← reduceTo goal (rule ``wp_read #[f]) (← returning (f.beta #[h]))]
  | Jdk.write _ f =>
    let after := Q.beta #[mkConst ``Unit.unit, ← tools.normalize (f.beta #[h])]
    return some [← reduceTo goal (mkAppN (mkConst ``wp_write) #[pass, σ, E, h, Q, f]) after]
  | Jdk.check _ _ p decidable a =>
    let premise ← mkArrow (← tools.normalize p) (← returning a)
    let next ← reduceTo goal (rule ``wp_check #[p, decidable, a]) premise
    return some [(← next.intro1).2]
  | ite _ condition _ _ _ =>
    return some (← branch tools goal (rule ``wp_ite (args.extract 1 5)) condition)
  | _ =>
    if name == ``forIn || (← isMatcher name) then return none
    let some body ← delta? m | return none
    return some [← goal.replaceTargetDefEq (mkAppN target.getAppFn #[pass, σ, α, body, E, Q, h])]

partial def paths (tools : Tools) (goal : MVarId) : MetaM (List MVarId) := goal.withContext do
  let mut target ← whnfCore (← instantiateMVars (← goal.getType))
  while target.isAppOf ``Iteration || target.isAppOf ``Pass.Allows do
    target ← whnfCore (← delta? target).get!
  if target.isTrue then
    goal.assign (mkConst ``True.intro)
    return []
  match ← step tools goal target with
  | some goals => goals.flatMapM (paths tools)
  | none => return [← goal.replaceTargetDefEq (← tools.normalize target)]

def run (suffixes unfold : List Name) : TacticM Unit := do
  let unfolding (base : SimpTheorems) : MetaM _ := unfold.foldlM (·.addDeclToUnfold ·) base
  let plain ← Simp.mkContext {} #[← unfolding {}]
  let full ← Simp.mkContext {} #[← unfolding (← getSimpTheorems)] (← getSimpCongrTheorems)
  let simprocs ← Simp.getSimprocs
  liftMetaTactic <| paths {
    suffixes
    normalize := fun e => return (← dsimp e plain).1
    simplify := fun e => return (← simp e full #[simprocs]).1 }

/-- Executes a `Safe` goal. -/
elab "execute" : tactic => run [`safe] []

/-- Executes a `Bounded` goal. Sizes become natural numbers, so `omega` knows their sign. -/
elab "execute_bounded" : tactic => run [`bounded] [``size]

/-- Enters a loop that writes no field, without an invariant. -/
macro "skip_loop" : tactic => `(tactic| first
  | refine wp_loop (fun _ => True) trivial fun _ _ => ?_
  | (refine wp_each_reading (fun _ _ _ => ?_) ?_
     rotate_left
     -- If the loop has a `return`, the first variable says whether it was taken.
     first | (show ∀ _ : Option _ × _, _; rintro ⟨_ | _, _⟩) | intro _))

set_option hygiene false in
/-- Enters a loop over a list that writes only the sets of heap `h`, without an invariant. -/
macro "skip_loop_over_sets" : tactic => `(tactic| (
  refine wp_each_writing (fun sets => { h with sets }) (fun _ => True) ⟨_, rfl, trivial⟩
    (fun _ _ _ _ _ => ?_) ?_
  rotate_left
  first | (show ∀ _ : Option _ × _, _; rintro ⟨_ | _, _⟩ _ -) | rintro _ _ -))
