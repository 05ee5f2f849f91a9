import Lean
/-! # Lists the printed definitions, so that a tactic can unfold them without knowing their names -/
open Lean Meta
namespace Tla

/-- The definitions of the specs, except the closed ones, as arguments for `simp`. -/
def printedDefinitions (closed : List Name) : MetaM (TSyntaxArray ``Parser.Tactic.simpLemma) := do
  let env ← getEnv
  let printed := env.header.moduleData[(env.getModuleIdx? `Printed.Spec).get!]!.constNames
  let names ← printed.filterM fun name => do
    return name.getPrefix == `Tla && name.toString.contains '!' && name ∉ closed &&
      !(← isInstance name)
  names.mapM fun name => `(Parser.Tactic.simpLemma| $(mkCIdent name):term)
