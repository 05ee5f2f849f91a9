import Proof.Actions
import Proof.Paths
/-! # What each action guarantees without the invariant -/
namespace Tla
variable [Constants] [Quorums]

/-- The conjuncts of `TypeOK` on roles. -/
def Node.Tidy (n : Node) : Prop :=
  (n.role = "Follower" ∨ n.role = "Candidate" ∨ n.role = "Leader") ∧ (∀ j, 0 ≤ n.matched j) ∧
  (n.role ≠ "Candidate" → n.granted = .of [] ∧ n.refused = .of []) ∧
  (n.role ≠ "Leader" → n.matched = fun _ => 0)

/-- What every action guarantees of its server. -/
def Orderly (restart : Prop) (n n' : Node) : Prop :=
  (n.Tidy → n'.Tidy) ∧
  (n'.term = n.term → n.vote ≠ none → n'.vote = n.vote) ∧
  (n.role = "Leader" → n'.role = "Leader" → ∀ j, n.matched j ≤ n'.matched j) ∧
  (n.commit ≤ n'.commit ∨ (restart ∧ n'.commit = 0))

variable {i : ServerId} {n n' : Node} {new : Set Message} {restart : Prop}

theorem MayCommit.le {t l matched old commit} (h : MayCommit i t l matched old commit) :
    old ≤ commit := by grind [MayCommit]

theorem Action.orderly {sent} (h : Action restart sent i n n' new) : Orderly restart n n' := by
  obtain ⟨⟩ := n
  obtain ⟨⟩ := n'
  cases h
  all_goals
    rename_i action
    simp [-IsSlice, -Stored, -Matches, -IsRefusal] at action
    paths
    all_goals
      subst_vars
      simp +contextual [Orderly, Node.Tidy] <;> grind [→ MayCommit.le]
