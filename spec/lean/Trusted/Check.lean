import Lean
/-!
# The judge of the proof

A program of its own, which runs none of the proof's code, and knows none of its notations. It reads
the compiled modules as data, and has the kernel check every declaration anew. Then it demands that
`proof` has the printed type `Claim`, and rests on no axiom but Lean's three.

Its argument is the folder with the compiled modules. It prints why it rejects them, or the axioms.
-/
open Lean

def standardAxioms : List Name := [``propext, ``Classical.choice, ``Quot.sound]

def isOfLean (module : Name) : Bool := module.getRoot ∈ [`Init, `Std, `Lean]

/-- Adds a declaration, and all that it rests on. -/
partial def visit (env : Kernel.Environment) (name : Name) : StateM NameSet Unit := do
  unless (← get).contains name do
    modify (·.insert name)
    for used in (env.find? name).get!.getUsedConstantsAsSet do
      visit env used

def check (folder : System.FilePath) : IO (List Name) := do
  -- Lean's own modules come first, so that no file in the folder can replace them.
  searchPathRef.set ((← getBuiltinSearchPath (← findSysroot)) ++ [folder])
  -- This fails if the proof declares a name of the printed spec a second time.
  let loaded ← importModules #[{module := `Printed.Spec}, {module := `Proof}] {}
  let mut declared : Std.HashMap Name ConstantInfo := {}
  for module in loaded.header.moduleNames, data in loaded.header.moduleData do
    unless isOfLean module do
      unless data.constNames == data.constants.map (·.name) do
        throw (.userError s!"{module} declares other names than it lists")
      -- Two modules may both have a lemma that Lean generates. The printed spec comes first.
      for info in data.constants do
        declared := declared.insertIfNew info.name info
  let ofLean := (loaded.header.moduleNames.filter isOfLean).map fun module => ({module} : Import)
  let env := (← (← importModules ofLean {}).replay declared).toKernelEnv
  let some (.thmInfo proof) := env.find? `proof
    | throw (.userError "there is no theorem `proof`")
  unless proof.type == .const `Tla.Claim [] do
    throw (.userError s!"`proof` proves {proof.type}, not Tla.Claim")
  let axioms := (visit env `proof {}).2.toList.filter (env.find? · matches some (.axiomInfo _))
  unless axioms.all (· ∈ standardAxioms) do
    throw (.userError s!"`proof` rests on the axioms {axioms.filter (· ∉ standardAxioms)}")
  return standardAxioms.filter (· ∈ axioms)

def main (arguments : List String) : IO UInt32 := do
  match ← (check arguments.head!).toBaseIO with
  | .ok axioms => IO.println s!"accepted, with the axioms {axioms}"; return 0
  | .error why => IO.println why; return 1
