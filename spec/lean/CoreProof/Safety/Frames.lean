import CoreProof.Shared.Frames
/-! # More methods whose decisions do not affect the safety of the core on its own -/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem Voters_include.safe {Q voters server} (post : ∀ result, Q result h) :
    Safe (Voters_include voters server) E Q h := by
  execute
  skip_loop <;> execute <;> first | rfl | exact post _

theorem Reconfiguration_isRemoved.safe {Q} (post : ∀ result, Q result h) :
    Safe (Reconfiguration_isRemoved self) E Q h := by
  execute <;> exact post _

theorem Config_electionTimeout.safe {Q config term} (post : ∀ ticks, Q ticks h) :
    Safe (Config_electionTimeout config term) E Q h := by
  execute
  skip_loop
  execute <;> first | exact ⟨rfl, trivial⟩ | exact post _

theorem Journal_add.safe {Q ready last leads} (post : ∀ fields, Q () { h with Journal := fields }) :
    Safe (Journal_add self ready last leads) E Q h := by
  execute <;> exact post _
