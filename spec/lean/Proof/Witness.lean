import Printed.Spec
/-!
# The theorems are not empty

Two servers elect a leader, which commits its first entry, through all four types of message. It
appends two more, of which the second may be a configuration, and restarts. The kernel evaluates the
printed definitions on these states.
-/
namespace Tla.Witness
noncomputable section

@[reducible] scoped instance constants : Constants where
  ServerId := Bool
  Other := Nat
  value := .of [.inr 1]
  noOp := .inr 0
  Initial := .of [.of [true, false]]
  Configurations := .of [.of [.of [true, false], .of [true]]]
  finite := ⟨[true, false], by decide, by decide⟩

abbrev leader : ServerId := true
abbrev follower : ServerId := false
def proposal : ValueId := .inr (1 : Nat)
def joint : Configuration := .of [.of [leader, follower], .of [leader]]
def firstLog : Seq LogEntry := ⟨[⟨1, NoOp⟩]⟩

def request : Message := Raft!RequestVote 1 leader follower 0 0
def vote : Message := Raft!RequestVoteResponse 1 follower leader true
def slice : Message := Raft!AppendEntries 1 leader follower 0 0 firstLog 0
def acknowledgement : Message := Raft!AppendEntriesResponse 1 follower leader true 1

def initial : State where
  currentTerm _ := 0
  votedFor _ := Nil
  log _ := .empty
  role _ := "Follower"
  commitIndex _ := 0
  votesGranted _ := .of []
  votesRefused _ := .of []
  matchIndex _ _ := 0
  messages := .of []
  elected := .of []
  committed := .empty

def standing : State := { initial with
  currentTerm := EXCEPT initial.currentTerm leader 1
  votedFor := EXCEPT initial.votedFor leader leader
  role := EXCEPT initial.role leader "Candidate"
  votesGranted := EXCEPT initial.votesGranted leader (.of [leader])
  messages := .of [request] }

def voted : State := { standing with
  currentTerm _ := 1
  votedFor _ := leader
  messages := standing.messages ∪ .of [vote] }

def leading : State := { voted with
  role := EXCEPT initial.role leader "Leader"
  log := EXCEPT initial.log leader firstLog
  votesGranted _ := .of []
  elected := .of [(1, leader)] }

def sent : State := { leading with
  messages := leading.messages ∪ .of [slice] }

def stored : State := { sent with
  log _ := firstLog
  messages := sent.messages ∪ .of [acknowledgement] }

def committed : State := { stored with
  matchIndex := EXCEPT stored.matchIndex leader (EXCEPT (fun _ => 0) follower 1)
  commitIndex := EXCEPT stored.commitIndex leader 1
  committed := ⟨[⟨⟨1, NoOp⟩, 1⟩]⟩ }

def appended (σ : State) (value : ValueId) : State := { σ with
  log := EXCEPT σ.log leader (Append (σ.log leader) ⟨1, value⟩) }

def restarted (σ : State) : State := { σ with
  role := initial.role
  commitIndex := initial.commitIndex
  matchIndex := initial.matchIndex }

/-- The run whose third entry has this value. At the end, it stutters. -/
def run (last : ValueId) : Nat → State
  | 0 => initial | 1 => standing | 2 => voted | 3 => leading | 4 => sent | 5 => stored | 6 => committed
  | 7 => appended committed proposal
  | 8 => appended (appended committed proposal) last
  | _ => restarted (appended (appended committed proposal) last)

def fixed := run proposal
def changing := run (ValueId.of joint)

/-- Proves `Init ∧ □[Next]_vars` of one of the two runs. -/
macro "by_steps" : term => `(⟨by decide +kernel, fun
  | 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 => .inl (by decide +kernel)
  | _ + 9 => .inr (by simp [fixed, changing, run])⟩)

theorem spec : Raft!Spec fixed := by_steps
theorem historySpec : RaftProperties!HistorySpec fixed := by_steps
theorem recorded : RaftMembershipProperties!Recorded fixed := by_steps
theorem membersSpec : RaftMembership!Spec changing := by_steps
theorem membersRecorded : RaftMembershipProperties!Recorded changing := by_steps

theorem commits (last) : ∃ (τ : Nat) (i j : ServerId),
    i ≠ j ∧ (run last 0).commitIndex i = 0 ∧ (run last τ).commitIndex i > 0 :=
  ⟨6, leader, follower, by simp only [run]; decide +kernel⟩

theorem differs {σ σ' : State}
    (some : ¬ (σ.messages = σ'.messages ∧ σ.role = σ'.role ∧ σ.log = σ'.log ∧ σ.commitIndex = σ'.commitIndex)) :
    σ ≠ σ' := fun same => some (by simp [same])

/-- Proves that one of the two runs takes an action, by trying each of its steps. -/
macro "is_taken" : tactic => `(tactic| first
  | (refine ⟨0, differs ?_, leader, ?_⟩ <;> decide +kernel)
  | (refine ⟨1, differs ?_, follower, request, ?_⟩ <;> decide +kernel)
  | (refine ⟨2, differs ?_, leader, vote, ?_⟩ <;> decide +kernel)
  | (refine ⟨3, differs ?_, leader, follower, 0, 1, 0, ?_⟩ <;> decide +kernel)
  | (refine ⟨4, differs ?_, follower, slice, ?_⟩ <;> decide +kernel)
  | (refine ⟨5, differs ?_, leader, acknowledgement, ?_⟩ <;> decide +kernel)
  | (refine ⟨6, differs ?_, leader, proposal, ?_⟩ <;> decide +kernel)
  | (refine ⟨7, differs ?_, leader, joint, ?_⟩ <;> decide +kernel)
  | (refine ⟨8, differs ?_, leader, ?_⟩ <;> decide +kernel))
