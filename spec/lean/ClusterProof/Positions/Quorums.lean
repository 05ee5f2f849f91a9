import Printed.Types
import Proof.Operators
/-!
# Quorums

A quorum has a majority of each set of voters in a configuration. Membership changes are safe
because they only lead to a `Close` configuration.
-/
namespace Tla.Cluster
variable [Constants]

/-- The servers with property `S` include a majority of each set of voters. -/
def Quorum (config : Configuration) (S : ServerId → Prop) : Prop :=
  ∃ servers : Set ServerId,
    (∀ voters ∈ config, 2 * Cardinality (servers ∩ voters) > Cardinality voters) ∧
    ∀ j ∈ servers, S j

theorem Quorum.mono {config} {S S' : ServerId → Prop} (h : Quorum config S)
    (more : ∀ j, S j → S' j) :
    Quorum config S' := h.imp fun _ h => ⟨h.1, fun j member => more j (h.2 j member)⟩

/-- The quorums of two configurations intersect. -/
def Close (a b : Configuration) : Prop := ∀ ⦃S T⦄, Quorum a S → Quorum b T → ∃ j, S j ∧ T j

theorem Close.symm {a b} (h : Close a b) : Close b a := fun _ _ s t => (h t s).imp fun _ => .symm

/-- The value is a membership entry. -/
def IsConfig (v : ValueId) : Prop := InConfigurations v

instance : DecidablePred IsConfig := fun v => inferInstanceAs (Decidable (InConfigurations v))
