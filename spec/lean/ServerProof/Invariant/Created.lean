import Lean.Elab.Term
/-! # Notation for the objects that a constructor has allocated so far -/
namespace Java

open Lean in
/-- The heap's field `created` once these classes have their one object, the newest first. -/
scoped elab "created%" "[" classes:ident,* "]" : term => do
  let numbers ← classes.getElems.mapM fun name => do
    let allocation ← getConstInfoDefn (`Java ++ name.getId.appendBefore "new_")
    let some cons := allocation.value.find? (·.isAppOfArity ``List.cons 3)
      | throwError "{name} is not a class with one object"
    return cons.getArg! 1
  Meta.mkListLit (mkConst ``Nat) numbers.toList
