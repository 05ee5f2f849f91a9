import Lean
import Printed.Spec
/-!
# The theorems are not vacuous

A run of two servers that takes every action. The kernel evaluates each printed action on the states
before and after it.
-/
namespace Tla.Cluster.Witness
noncomputable section

@[reducible] scoped instance constants : Constants where
  ServerId := Bool
  Other := Nat
  value := .of [.inr 1]
  noOp := .inr 0
  Initial := .of [.of [true, false]]
  Configurations := .of [.of [.of [true]]]
  ElectionQuorum := ⟨.of [1, 2], id⟩
  CommitQuorum := ⟨.of [1, 2], id⟩
  finite := ⟨[true, false], by decide, by decide⟩

abbrev A : ServerId := true

abbrev B : ServerId := false

/-- The function with these values for `A` and `B`. -/
def two {α : Type} (a b : α) (i : ServerId) : α := bif i then a else b

def command : ValueId := .inr (1 : Nat)

def alone : Configuration := .of [.of [A]]

/-- The first `n` entries of the leader's final log. -/
def upTo (n : Nat) : Seq LogEntry := ⟨.take n [⟨1, NoOp⟩, ⟨1, .of alone⟩, ⟨1, command⟩]⟩

def request := Raft!RequestVote 1 A B 0 0

def vote := Raft!RequestVoteResponse 1 B A true

def slice := Raft!AppendEntries 1 A B 0 0 (upTo 1) 0

def ack := Raft!AppendEntriesResponse 1 B A true 1

def snapshot := Raft!AppendEntries 1 A B 0 0 (upTo 3) 3

def question : ConfirmRec := ⟨A, B, 1, 1, 0, 5⟩

def promise : ResponseRec := ⟨B, A, 1, 1, 0, 5, 0, 0⟩

def barrier : BarrierRec := ⟨B, 1, 5, 1, 3⟩

def state0 : State := by
  constructor
  case role => exact fun _ => "Follower"
  case votedFor => exact fun _ => none
  all_goals exact default

theorem pick {α : Type} {S : Set α} {P : α → Prop} {x} (h : P x) (member : x ∈ S) : ∃ x ∈ S, P x :=
  ⟨x, member, h⟩

/-- Finds an action in `Next`. -/
local syntax "find " term : tactic
local macro_rules | `(tactic| find $h) => `(tactic| first
  | with_reducible exact $h
  | ((with_reducible apply Or.inl); find $h)
  | ((with_reducible apply Or.inr); find $h)
  | ((with_reducible apply pick); (find $h); first | (show (0 : Int) ≤ _; decide) | decide +kernel))

open Lean in
def named (stem : String) (n : Nat) : Ident := mkIdent (.mkSimple s!"{stem}{n}")

open Lean in
/--
Defines the state after step `n`, in which at least the first variable changes, and checks the step.
-/
local macro "step " n:num action:ident args:term:max* " => "
    changes:Parser.Term.structInstField,+ : command => do
  let (n, changed) := (n.getNat, mkIdent (``State ++ changes.getElems[0]!.raw[0][0].getId))
  let (σ, σ') := (named "state" n, named "state" (n + 1))
  `(def $σ' : State := { $σ with $changes:structInstField,* }
    theorem $(named "acts" n) : $action $σ $σ' $args* := by decide +kernel
    theorem $(named "differs" n) : $σ ≠ $σ' := mt (congrArg $changed) (by decide +kernel)
    theorem $(named "next" n) : Cluster!Next $σ $σ' := by
      delta Cluster!Next
      find $(named "acts" n))

/-! ## `A` is elected and commits its no-op -/

step 0 Cluster!Stand A false =>
  currentTerm := two 1 0,
  votedFor := two A none,
  role := two "Candidate" "Follower",
  votesGranted := two (.of [A]) (.of []),
  messages := .of [request],
  votes := .of [⟨A, 1, A, 0, 0⟩]
step 1 Cluster!Vote request.to request false =>
  currentTerm := two 1 1,
  votedFor := two A A,
  messages := .of [request, vote],
  votes := .of [⟨A, 1, A, 0, 0⟩, ⟨B, 1, A, 0, 0⟩]
step 2 Cluster!CountVote vote.to vote =>
  log := two (upTo 1) .empty,
  role := two "Leader" "Follower",
  votesGranted := default,
  leaders := .of [(1, A)]
step 3 Cluster!Save A 1 =>
  saved := two 1 0
step 4 Cluster!SendEntries A B 0 1 0 false =>
  messages := .of [request, vote, slice]
step 5 Cluster!Follow slice.to slice false =>
  log := two (upTo 1) (upTo 1),
  held := .of [ack]
step 6 Cluster!Save B 1 =>
  saved := two 1 1
step 7 Cluster!Respond ack.from ack 1 =>
  messages := .of [request, vote, slice, ack]
step 8 Cluster!CountEntries ack.to ack =>
  commitIndex := two 1 0,
  matchIndex := two (two 0 1) default
step 9 Cluster!Apply A 1 =>
  applied := two 1 0,
  commits := .of [(1, 1)],
  chosen := upTo 1

/-! ## A read by a round, and one by a lease -/

step 10 Cluster!InvokeRead 1 =>
  invoked := 1,
  reads := .of [1]
step 11 Cluster!BeginRound A =>
  round := two 1 0,
  rounds := .of [⟨A, 1, 1, 1, 1, 1⟩]
step 12 Cluster!PassTime B 0 5 =>
  longest := two 0 5
step 13 Cluster!Ask A B 5 0 =>
  confirms := .of [question]
step 14 Cluster!Confirm question.to question 5 =>
  promisedTerm := two 0 1,
  promisedUntil := two 0 5,
  responses := .of [promise]
step 15 Cluster!Confirmed promise.to promise =>
  heardTerm := two (two 0 1) default,
  heardRound := two (two 0 1) default,
  heardUntil := two (two 0 5) default
step 16 Cluster!ReadByRound 1 ⟨A, 1, 1, 1, 1, 1⟩ =>
  readIndexes := .of [⟨1, 1⟩]
step 17 Cluster!AnswerRead A ⟨1, 1⟩ 1 =>
  answers := .of [⟨1, 1, 1, "DONE", upTo 1, A⟩]
step 18 Cluster!InvokeRead 2 =>
  invoked := 2,
  reads := .of [1, 2]
step 19 Cluster!ReadByLease A 2 0 =>
  readIndexes := .of [⟨1, 1⟩, ⟨2, 1⟩]
step 20 Cluster!Release A =>
  releasedTerm := two 1 0,
  released := .of [1]

/-! ## `B` is removed and loses its disk; a write commits its barrier -/

step 21 Cluster!AppendVoters A alone =>
  commitIndex := two 2 0,
  log := two (upTo 2) (upTo 1)
step 22 Cluster!LoseDisk B 5 =>
  start := two 0 1,
  currentTerm := two 1 0,
  votedFor := two A none,
  log := two (upTo 2) .empty,
  saved := two 1 0,
  held := .of [],
  promisedTerm := default,
  isOpened := two false true,
  isRejoining := two false true
step 23 Cluster!NoteBarrier A B 1 5 =>
  barriers := .of [barrier]
step 24 Cluster!InvokeWrite 3 command =>
  invoked := 3,
  writes := .of [⟨3, command⟩],
  pending := .of [3]
step 25 Cluster!AppendWrite A ⟨3, command⟩ =>
  commitIndex := two 3 0,
  log := two (upTo 3) .empty,
  pending := .of [],
  appended := .of [⟨3, 1, 3, command⟩]
step 26 Cluster!Save A 3 =>
  saved := two 3 0
step 27 Cluster!Apply A 3 =>
  applied := two 3 0,
  commits := .of [(1, 1), (1, 3)],
  chosen := upTo 3
step 28 Cluster!AnswerWrite A ⟨3, 1, 3, command⟩ =>
  answers := state28.answers ∪ .of [⟨3, 3, 3, "DONE", upTo 3, A⟩]

/-! ## `B` rejoins -/

step 29 Cluster!PassTime A 5 0 =>
  clock := two 5 0
step 30 Cluster!Admit A barrier =>
  admits := .of [barrier]
step 31 Cluster!Compact A 3 =>
  compacted := two 3 0
step 32 Cluster!SendEntries A B 0 3 3 true =>
  offered := .of [(1, 3)],
  messages := .of [request, vote, slice, ack, snapshot]
step 33 Cluster!Rejoin snapshot.to snapshot barrier =>
  isRejoining := default,
  currentTerm := two 1 1,
  commitIndex := two 3 3,
  log := two (upTo 3) (upTo 3),
  saved := two 3 3,
  applied := two 3 3,
  compacted := two 3 3,
  held := .of [Raft!AppendEntriesResponse 1 B A true 3]

/-! ## A refused write, and a crash -/

step 34 Cluster!InvokeWrite 4 command =>
  invoked := 4,
  writes := .of [⟨3, command⟩, ⟨4, command⟩],
  pending := .of [4]
step 35 Cluster!RefuseWrite 4 =>
  pending := .of [],
  answers := state35.answers ∪ .of [⟨4, 0, 4, "REFUSED", .empty, none⟩]
step 36 Cluster!StepDown A =>
  commitIndex := two 0 3,
  role := state0.role,
  matchIndex := default
step 37 Cluster!Crash A false =>
  clock := default,
  earlier := two 5 0,
  round := default,
  releasedTerm := default,
  heardTerm := default

/-! ## The steps form a behavior -/

/-- A behavior from `σ` on. -/
def From (σ : State) :=
  { β : Nat → State // β 0 = σ ∧ ∀ τ, Cluster!Next (β τ) (β (τ + 1)) ∨ β (τ + 1) = β τ }

def From.stutter (σ) : From σ := ⟨fun _ => σ, rfl, fun _ => .inr rfl⟩

def From.cons {σ σ'} (h : Cluster!Next σ σ') (rest : From σ') : From σ :=
  ⟨fun | 0 => σ | τ + 1 => rest.1 τ, rfl, fun
    | 0 => .inl (show Cluster!Next σ (rest.1 0) from rest.2.1.symm ▸ h)
    | τ + 1 => rest.2.2 τ⟩

macro "first_steps " n:num : term => do
  (List.range n.getNat).foldrM (fun k rest => `(From.cons $(named "next" k) $rest))
    (← `(From.stutter _))

def run : From state0 := first_steps 38

theorem spec : Cluster!Spec run.1 :=
  ⟨by decide +kernel, fun τ => (run.2.2 τ).imp_right fun same => by simp only [same, and_self]⟩

theorem commits : ∃ (τ : Nat) (i j : ServerId), i ≠ j ∧ (run.1 0).commitIndex i = 0 ∧
    (run.1 τ).commitIndex i > 0 :=
  ⟨9, A, B, by decide +kernel⟩

/-- Step `n` of the run takes the action in the goal. -/
macro "took " n:num : term => `(⟨$n, by
  rw [show run.1 $n = $(named "state" n.getNat) from
    rfl, show run.1 ($n + 1) = $(named "state" (n.getNat + 1)) from rfl]
  refine ⟨$(named "differs" n.getNat), ?_⟩
  repeat with_reducible apply Exists.intro
  exact $(named "acts" n.getNat)⟩)

/-- For each action, in the order of their names, a step that takes it. -/
macro "takes_each" : tactic => `(tactic| exact ⟨constants, run.1, by decide +kernel, spec,
  took 30,  -- Admit
  took 17,  -- AnswerRead
  took 28,  -- AnswerWrite
  took 21,  -- AppendVoters
  took 25,  -- AppendWrite
  took 9,   -- Apply
  took 13,  -- Ask
  took 11,  -- BeginRound
  took 31,  -- Compact
  took 14,  -- Confirm
  took 15,  -- Confirmed
  took 8,   -- CountEntries
  took 2,   -- CountVote
  took 37,  -- Crash
  took 5,   -- Follow
  took 10,  -- InvokeRead
  took 24,  -- InvokeWrite
  took 22,  -- LoseDisk
  took 23,  -- NoteBarrier
  took 12,  -- PassTime
  took 19,  -- ReadByLease
  took 16,  -- ReadByRound
  took 35,  -- RefuseWrite
  took 33,  -- Rejoin
  took 20,  -- Release
  took 7,   -- Respond
  took 3,   -- Save
  took 4,   -- SendEntries
  took 0,   -- Stand
  took 36,  -- StepDown
  took 1⟩)  -- Vote
