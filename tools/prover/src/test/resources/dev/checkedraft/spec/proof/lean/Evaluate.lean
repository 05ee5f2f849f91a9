/-!
Evaluates `formulas` on the pairs of states that TlcSteps wrote, and prints a line of 0 and 1 for each.
Evaluation puts the printed definitions before this text, and fills in the readers and the formulas.
-/
open Lean (Json)

/-- The constants of Steps.cfg for `n + 1` servers. -/
@[reducible] def cluster (n : Nat) : Constants :=
  let all := List.finRange (n + 1)
  let sets := (subsets all).tail
  let majority : Table := ⟨.range 1 (n + 1), (· / 2 + 1)⟩
  { ServerId := Fin (n + 1), Other := Nat, value := .of [.inr 1, .inr 2], noOp := .inr 0
    finite := ⟨all, List.mem_finRange, List.nodup_finRange _⟩
    ElectionQuorum := majority, CommitQuorum := majority
    Initial := .of [.of all]
    Configurations := .of (sets.flatMap fun voters => [.of [voters], .of [.of all, voters]]) }

def items (j : Json) : List Json := (j.getArr?.toOption.getD #[]).toList

class Decode (α : Type) where
  decode : Json → Except String α
open Decode

section
variable {α β : Type} [Decode α] [Decode β]

def field (j : Json) (name : String) : Except String α := decode (j.getObjValD name)

instance : Decode Int := ⟨Json.getInt?⟩
instance : Decode Bool := ⟨Json.getBool?⟩
instance : Decode String := ⟨Json.getStr?⟩
instance : Decode (Option α) := ⟨fun j => if j.isNull then pure none else some <$> decode j⟩
instance : Decode (List α) := ⟨fun j => do (← j.getArr?).toList.mapM decode⟩
instance : Decode (Set α) := ⟨fun j => .of <$> decode j⟩
instance : Decode (Seq α) := ⟨fun j => .mk <$> decode j⟩
instance : Decode (α × β) := ⟨fun j => return (← decode (items j)[0]!, ← decode (items j)[1]!)⟩

variable [Constants] [Decode Constants.Other]

instance : Decode ServerId := ⟨fun j => return Finite.list[← j.getNat?]!⟩
instance [Inhabited α] : Decode (ServerId → α) := ⟨fun j => do
  let values : List α ← decode j
  return fun i => values[Finite.list.idxOf i]!⟩
instance : Decode ValueId := ⟨fun j => if (items j).isEmpty then .inr <$> decode j else .inl <$> decode j⟩
/- readers -/

/-- A formula `[][A]_v` on the first step. -/
def first (formula : Prop) {p : Nat → Prop} (_ : formula = ∀ τ, p τ) [DecidablePred p] : Bool := p 0

def formulas (σ σ' : State) : List Bool := [/- formulas -/]

def evaluate (pair : List Json) : Except String (List Bool) :=
  return formulas (← decode pair[0]!) (← decode pair[1]!)
end

def _root_.main : IO Unit := do
  for line in ← IO.FS.lines "pairs.txt" do
    let pair := items (← IO.ofExcept (Json.parse (line.splitOn " ")[1]!))
    let n := (items (pair[0]!.getObjValD "role")).length - 1
    let values ← IO.ofExcept (@evaluate (cluster n) ⟨Json.getNat?⟩ pair)
    IO.println (String.join (values.map fun value => if value then "1" else "0"))
