import Printed.Types
import Proof.Operators
/-!
# Logs, and the configurations in them

Throughout the proof, `t`, `u` and `x` are terms; `k`, `n`, `p`, `q`, `f` and `g` are indexes; `i`,
`j`, `c` (a candidate) and `v` (a voter) are servers; `a`, `b` and `l` are logs.
-/
namespace Tla
set_option linter.unusedSectionVars false
variable [Constants]

abbrev Log := Seq LogEntry

/-- The entry at `k` is of term `t`. -/
def Has (l : Log) (t k : Int) : Prop := 1 ≤ k ∧ k ≤ Len l ∧ (l k).term = t

/-- Both logs reach index `k`, and are identical up to it. -/
def Agree (a b : Log) (k : Int) : Prop := k ≤ Len a ∧ k ≤ Len b ∧ ∀ q, 1 ≤ q → q ≤ k → a q = b q

def lastTerm (l : Log) : Int := if Len l = 0 then 0 else (l (Len l)).term

/-- A log that ends with this term and index is at least as up to date as `l` (section 5.4.1). -/
def UpToDate (term index : Int) (l : Log) : Prop :=
  term > lastTerm l ∨ (term = lastTerm l ∧ index ≥ Len l)

variable {a b l : Log} {t k n m p q : Int}

theorem Has.pos (h : Has l t k) : 1 ≤ k := h.1
theorem Has.le (h : Has l t k) : k ≤ Len l := h.2.1
theorem has_append {entry} :
    Has (Append l entry) t k ↔ Has l t k ∨ (k = Len l + 1 ∧ t = entry.term) := by grind [Has]

namespace Agree

theorem left (h : Agree a b k) : k ≤ Len a := h.1
theorem right (h : Agree a b k) : k ≤ Len b := h.2.1
theorem same (h : Agree a b k) (q) (pos : 1 ≤ q) (le : q ≤ k := by omega) : a q = b q :=
  h.2.2 q pos le

theorem refl (le : k ≤ Len a) : Agree a a k := ⟨le, le, fun _ _ _ => rfl⟩
theorem whole : Agree a a (Len a) := refl (Int.le_refl _)
theorem empty (le : k ≤ 0 := by omega) : Agree a b k := by grind [Agree]
theorem symm (h : Agree a b k) : Agree b a k := by grind [Agree]
theorem trans (h : Agree a b k) (h' : Agree b l k) : Agree a l k := by grind [Agree]
theorem mono (h : Agree a b n) (le : k ≤ n := by omega) : Agree a b k := by grind [Agree]
theorem append {entry} (h : Agree a b k) : Agree a (Append b entry) k := by grind [Agree]
theorem has (h : Agree a b n) (has : Has a t k) (le : k ≤ n := by omega) : Has b t k := by
  grind [Agree, Has]
theorem subSeq (h : Agree a b n) (len : n = Len b) : SubSeq a 1 n = b :=
  Seq.ext (by grind) (by grind [Agree])

end Agree

/--
All that the proof needs to know of configurations. `Raft.tla` has one, of all servers, and no entry
is another. So one proof serves both specs.
-/
class Quorums where
  IsConfig : ValueId → Prop
  initial : ValueId
  /-- The servers with this property include a quorum of the configuration. -/
  Quorum : ValueId → (ServerId → Prop) → Prop
  mono : ∀ {config s s'}, Quorum config s → (∀ j, s j → s' j) → Quorum config s'
  meet : ∀ {config}, config = initial ∨ IsConfig config →
    ∀ {s s'}, Quorum config s → Quorum config s' → ∃ j, s j ∧ s' j
  noValue : ∀ {value}, IsConfig value → ¬ (value ∈ Value ∨ value = NoOp)
export Quorums (IsConfig Quorum)
variable [Quorums] {s s' : ServerId → Prop}

/-- Each quorum of one configuration meets each of the other. -/
def Overlap (one other : ValueId) : Prop :=
  ∀ ⦃s s'⦄, Quorum one s → Quorum other s' → ∃ j, s j ∧ s' j

theorem Overlap.symm {one other} (h : Overlap one other) : Overlap other one :=
  fun _ _ first second => (h second first).imp fun _ => .symm

/-- Up to index `n`, the last configuration is at `p`; 0 stands for the initial one. -/
structure Last (l : Log) (n p : Int) : Prop where
  nonneg : 0 ≤ p
  le : p ≤ n
  isConfig : p = 0 ∨ IsConfig (l p).value
  noLater : ∀ q, p < q → q ≤ n → ¬ IsConfig (l q).value

def configAt (l : Log) (p : Int) : ValueId := if p = 0 then Quorums.initial else (l p).value

theorem Agree.configAt (h : Agree a b k) (nonneg : 0 ≤ p) (le : p ≤ k := by omega) :
    configAt b p = configAt a p := by grind [Agree, Tla.configAt]

theorem Last.agree (h : Last a n p) (agree : Agree a b n) : Last b n p := by
  obtain ⟨_, _, _, _⟩ := h
  constructor <;> grind [Agree]

/-- Two logs that agree up to both of their last configurations have the same. -/
theorem Last.unique (ha : Last a n p) (hb : Last b m q) (agree : Agree a b k)
    (le : p ≤ k ∧ q ≤ k ∧ k ≤ n ∧ k ≤ m := by omega) : configAt a p = configAt b q := by
  have := ha.noLater q
  have := hb.noLater p
  have := agree.2.2 p
  have := agree.2.2 q
  obtain ⟨_, _, _, -⟩ := ha
  obtain ⟨_, _, _, -⟩ := hb
  grind [configAt]

theorem Last.overlap (h : Last a n p) : Overlap (configAt a p) (configAt a p) :=
  fun _ _ => Quorums.meet (by grind [configAt, h.isConfig])

/-- These servers are a quorum of the last configuration up to index `n`. -/
def Decides (l : Log) (n : Int) (s : ServerId → Prop) : Prop :=
  ∃ p, Last l n p ∧ Quorum (configAt l p) s

theorem Decides.mono (h : Decides l n s) (more : ∀ j, s j → s' j) : Decides l n s' :=
  h.imp fun _ => .imp_right (Quorums.mono · more)

theorem Decides.agree (h : Decides a n s) (agree : Agree a b n) : Decides b n s :=
  let ⟨p, last, quorum⟩ := h
  ⟨p, last.agree agree, agree.configAt last.nonneg last.le ▸ quorum⟩
