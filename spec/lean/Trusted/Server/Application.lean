import Trusted.Linearizable
/-!
# The application on one server, and what its clients see

The state machine is the list of the commands that it has applied, as in `Linearizable.lean`.
-/
namespace App
open Tla
variable {C : Type}

/-- A state of the state machine. -/
structure Machine (C : Type) where
  index : Int := 0
  commands : List C := []
  deriving DecidableEq

inductive Outcome where
  | done | refused | unknown
  deriving DecidableEq

/-- The kernel's reply to an operation. -/
structure Answer (C : Type) where
  to : Invocation C
  outcome : Outcome
  index : Int

/-- One step of processing an output. -/
inductive Task (C : Type) where
  | restore (snapshot : Machine C)
  | apply (index : Int) (command : Option C)
  | answer (a : Answer C)

/-- The application checks nothing: it would apply a command twice, or restore an old snapshot. -/
def Machine.after (m : Machine C) : Task C → Machine C
  | .restore snapshot => snapshot
  | .apply index command => ⟨index, m.commands ++ command.toList⟩
  | .answer _ => m

def Task.answers : Task C → List (Answer C)
  | .answer a => [a]
  | _ => []

/-- Applies consecutive entries that end at index `last`, and notes that index. -/
def applying (last : Int) : List (Option C) → List (Task C)
  | [] => [.apply last none]
  | command :: rest => .apply (last - rest.length) command :: applying last rest

/-- The order in which the caller must process an output. -/
def tasks (restore : Option (Machine C)) (entries : List (Option C)) (appliedIndex : Int)
    (answers : List (Answer C)) : List (Task C) :=
  restore.toList.map .restore ++ (applying appliedIndex entries ++ answers.map .answer)

structure Application (C : Type) where
  machine : Machine C := {}
  /-- Its states since the disk was new. A snapshot, or the state after a crash, is any of them. -/
  past : List (Machine C) := [{}]
  /-- The application may lag behind the server. -/
  todo : List (Task C) := []
  /-- The answers among the tasks that it has done since its start. -/
  answers : List (Answer C) := []

/-- Does the next task. -/
def Application.work (app : Application C) : Application C :=
  match app.todo with
  | [] => app
  | task :: todo =>
    let machine := app.machine.after task
    { machine, past := machine :: app.past, todo, answers := app.answers ++ task.answers }

/--
A read returns the present state. A write returns the state at its index, unless a snapshot has
skipped it. If that index has not been reached, the write returns `[]`, which no linearization
explains. `UNKNOWN` and a refused read promise nothing, and are no response.
-/
def Application.response (app : Application C) (a : Answer C) : Option (Response C) :=
  match a.outcome, a.to.command with
  | .done, none => some ⟨a.to.id, app.machine.commands⟩
  | .done, some _ =>
    if 1 ≤ a.index ∧ a.index ≤ app.machine.index
    then (app.past.find? (·.index = a.index)).map (⟨a.to.id, ·.commands⟩)
    else some ⟨a.to.id, some []⟩
  | .refused, some _ => some ⟨a.to.id, none⟩
  | _, _ => none

/-- All invocations and responses, in the order in which they happened. -/
abbrev Trace (C : Type) := List (Invocation C ⊕ Response C)

/-- An operation's id is the time of its invocation. -/
def Trace.next (trace : Trace C) (command : Option C) : Invocation C := ⟨trace.length + 1, command⟩

def Trace.hasResponse (trace : Trace C) (id : Int) : Bool :=
  trace.any (·.getRight?.any (·.id = id))

def Trace.history (trace : Trace C) : ClientHistory C where
  invoked now x := .inl x ∈ trace.take now
  responded now r := .inr r ∈ trace.take now
