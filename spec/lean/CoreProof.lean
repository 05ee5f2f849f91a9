import CoreProof.Safety.Runs
import CoreProof.Overflow.Calls
import CoreProof.Proposals
import CoreProof.Witness
/-!
# The Java core is safe

This proves `Trusted/Core/Claim.lean`. Read the folders in this order:

* `Logic`: how to reason about a translated method.
* `Shared`: lemmas about `Log`, `Voters` and `Role`. `ServerProof` also imports these two folders.
* `Protocol`: the moves of the Raft proof in `Proof`, restated for Java's values.
* `Safety`: each method takes such moves, from the handlers up to whole runs.
* `Overflow`: no method overflows. This needs nothing from `Protocol` or `Safety`.

`Proposals` shows what a proposal appends, and `Witness` is a run in which the core commits entries.
-/
open Java

theorem maySkipWrite : MaySkipWrite := by
  rintro ⟨_, _ | _, _ | _, _ | _, _, _, _⟩ h h' disk skips <;> cases skips
  rfl

theorem proof : Java.Claim :=
  ⟨agreement, inOrderDelivery, appendsOnce, maySkipWrite, neverStuck, noOverflow, notVacuous⟩
