import Printed.Spec
/-!
# The theorems are not empty

Two servers elect a leader, which commits its first entry, through all four types of message. The
kernel evaluates the printed definitions on these states.
-/
namespace Tla.Witness
noncomputable section

@[reducible] scoped instance constants : Constants where
  ServerId := Bool
  Other := Nat
  value := .of [.inr 1]
  noOp := .inr 0
  Initial := .of [.of [true, false]]
  Configurations := .of [.of [.of [true]]]
  finite := ⟨[true, false], by decide, by decide⟩

abbrev leader : ServerId := true
abbrev follower : ServerId := false
def firstLog : Seq LogEntry := ⟨[⟨1, NoOp⟩]⟩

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
  messages := .of [Raft!RequestVote 1 leader follower 0 0] }

def voted : State := { standing with
  currentTerm _ := 1
  votedFor _ := leader
  messages := standing.messages ∪ .of [Raft!RequestVoteResponse 1 follower leader true] }

def leading : State := { voted with
  role := EXCEPT initial.role leader "Leader"
  log := EXCEPT initial.log leader firstLog
  votesGranted _ := .of []
  elected := .of [(1, leader)] }

def sent : State := { leading with
  messages := leading.messages ∪ .of [Raft!AppendEntries 1 leader follower 0 0 firstLog 0] }

def stored : State := { sent with
  log _ := firstLog
  messages := sent.messages ∪ .of [Raft!AppendEntriesResponse 1 follower leader true 1] }

def committed : State := { stored with
  matchIndex := EXCEPT stored.matchIndex leader (EXCEPT (fun _ => 0) follower 1)
  commitIndex := EXCEPT stored.commitIndex leader 1
  committed := ⟨[⟨⟨1, NoOp⟩, 1⟩]⟩ }

/-- At the end, the leader gets the same acknowledgement again and again. -/
def run : Nat → State
  | 0 => initial | 1 => standing | 2 => voted | 3 => leading | 4 => sent | 5 => stored
  | _ => committed

abbrev IsStep (σ σ' : State) : Prop :=
  Raft!Next σ σ' ∧ RaftMembership!Next σ σ' ∧ RaftProperties!HistoryNext σ σ'

theorem steps : ∀ τ, IsStep (run τ) (run (τ + 1))
  | 0 | 1 | 2 | 3 | 4 | 5 => by decide +kernel
  | _ + 6 => show IsStep committed committed by decide +kernel

theorem init : Raft!Init (run 0) ∧ RaftProperties!HistoryInit (run 0) := by decide +kernel

theorem recorded : RaftMembershipProperties!Recorded run := ⟨init.2, fun
  | 0 | 1 | 2 | 3 | 4 | 5 => .inl (by decide +kernel)
  | _ + 6 => .inr (by simp [run])⟩

theorem commits : ∃ (τ : Nat) (i j : ServerId),
    i ≠ j ∧ (run 0).commitIndex i = 0 ∧ (run τ).commitIndex i > 0 :=
  ⟨6, leader, follower, by decide +kernel⟩
