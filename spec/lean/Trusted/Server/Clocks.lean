/-! # The servers' clocks, which only leases use -/
namespace App

/-- The servers' clocks at each instant. They run on while a server is down. -/
structure Clocks (Id : Type) where
  read : Nat → Id → Nat
  monotone : ∀ s t j, s ≤ t → read s j ≤ read t j

/--
While any clock advances by up to a lease's duration, that of server `i` advances by no less, except
for `drift` and one unit of rounding. Without leases, the duration is 0, and all clocks qualify.
-/
def Clocks.DriftAtMost {Id} (clocks : Clocks Id) (i : Id) (duration drift : Int) : Prop :=
  ∀ s t j, s ≤ t → min duration (clocks.read t j - clocks.read s j : Int) ≤
    clocks.read t i - clocks.read s i + drift + 1
