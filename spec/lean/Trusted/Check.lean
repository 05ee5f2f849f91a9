import Lean
/-!
# The judge of the proof

A program of its own, which runs none of the proof's code, and knows none of its notations. It reads
the compiled modules as data, and has the kernel check every declaration anew. Then it demands that
`proof` has the claim as its type, and rests on no axiom but Lean's three.

Its arguments are the folder with the compiled modules, the statement's module, the claim's name and
the proof's module. It prints why it rejects them, or the axioms.
-/
open Lean

def standardAxioms : List Name := [``propext, ``Classical.choice, ``Quot.sound]

/-- Lean takes the parts of a module's name as parts of a path, so others could lead anywhere. -/
def isPlain : Name → Bool
  | .anonymous => true
  | .str parent part => isPlain parent && !part.isEmpty && part.all fun c => c.isAlphanum || c == '_'
  | .num .. => false

/-- Only these modules are not checked anew. What counts is where the file really is. -/
def isOfLean (library : System.FilePath) (module : Name) : IO Bool := do
  let file ← IO.FS.realPath (← findOLean module)
  return module.getRoot ∈ [`Init, `Std, `Lean] && library.components.isPrefixOf file.components

/-- Adds a declaration, and all that it rests on. -/
partial def visit (env : Kernel.Environment) (name : Name) : StateM NameSet Unit := do
  unless (← get).contains name do
    modify (·.insert name)
    for used in (env.find? name).get!.getUsedConstantsAsSet do
      visit env used

def check (folder : System.FilePath) (statement claim proofModule : Name) : IO (List Name) := do
  let library ← IO.FS.realPath (← getLibDir (← findSysroot))
  -- Lean's own modules come first, so that no file in the folder can replace them.
  searchPathRef.set [library, folder]
  -- This fails if the proof declares a name of the statement a second time.
  let loaded ← importModules #[{module := statement}, {module := proofModule}] {}
  -- Otherwise the proof could define the claim.
  let stated := loaded.header.moduleData[(loaded.getModuleIdx? statement).get!]!
  unless stated.constNames.contains claim do
    throw (.userError s!"{statement} does not define {claim}")
  let mut declared : Std.HashMap Name ConstantInfo := {}
  let mut ofLean : Array Import := #[]
  for module in loaded.header.moduleNames, data in loaded.header.moduleData do
    unless isPlain module do
      throw (.userError s!"{module} is no plain name of a module")
    if ← isOfLean library module then
      ofLean := ofLean.push {module}
    else
      unless data.constNames == data.constants.map (·.name) do
        throw (.userError s!"{module} declares other names than it lists")
      -- Two modules may both have a lemma that Lean generates. The statement comes first.
      for info in data.constants do
        declared := declared.insertIfNew info.name info
  let env := (← (← importModules ofLean {}).replay declared).toKernelEnv
  let some (.thmInfo proof) := env.find? `proof
    | throw (.userError "there is no theorem `proof`")
  unless proof.type == .const claim [] do
    throw (.userError s!"`proof` proves {proof.type}, not {claim}")
  let axioms := (visit env `proof {}).2.toList.filter (env.find? · matches some (.axiomInfo _))
  unless axioms.all (· ∈ standardAxioms) do
    throw (.userError s!"`proof` rests on the axioms {axioms.filter (· ∉ standardAxioms)}")
  return standardAxioms.filter (· ∈ axioms)

def main (arguments : List String) : IO UInt32 := do
  let [folder, statement, claim, proofModule] := arguments | return 2
  match ← (check folder statement.toName claim.toName proofModule.toName).toBaseIO with
  | .ok axioms => IO.println s!"accepted, with the axioms {axioms}"; return 0
  | .error why => IO.println why; return 1
