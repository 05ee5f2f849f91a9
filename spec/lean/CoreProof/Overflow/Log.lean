import CoreProof.Overflow.Tactics
/-! # `Log.java` does not overflow -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit}

theorem Log_lastIndex.bounded {Q} (_ : LogWithin% h (2 ^ 32))
    (post : Q (h.Log.snapshot.index + h.Log.entries.length) h) :
    Bounded (Log_lastIndex self) Q h := by
  check_bounds

theorem Log_termAt.bounded {Q index} (_ : LogWithin% h (2 ^ 32) ∧ index < 2 ^ 63)
    (post : ∀ term, index ≤ 2 ^ 61 → Q term h) : Bounded (Log_termAt self index) Q h := by
  check_bounds

theorem Log_hasTerm.bounded {Q index term} (_ : LogWithin% h (2 ^ 32))
    (post : ∀ result, Q result h) : Bounded (Log_hasTerm self index term) Q h := by
  check_bounds

theorem Log_slice.bounded {Q first last}
    (_ : LogWithin% h (2 ^ 32) ∧ Within% first (2 ^ 62) ∧ last ≤ 2 ^ 62)
    (post : ∀ entries : List Entry, entries.length ≤ h.Log.entries.length → Q entries h) :
    Bounded (Log_slice self first last) Q h := by
  check_bounds

theorem Log_lastConfiguration.bounded {Q after upTo otherwise}
    (_ : LogWithin% h (2 ^ 32) ∧ 0 ≤ after ∧ upTo ≤ 2 ^ 62) (post : ∀ config, Q config h) :
    Bounded (Log_lastConfiguration self after upTo otherwise) Q h := by
  check_bounds
  refine wp_loop (·.2 ≤ upTo) (Int.le_refl _) fun _ _ => ?_
  check_bounds

theorem Log_configurationAt.bounded {Q index} (_ : LogWithin% h (2 ^ 32) ∧ index ≤ 2 ^ 62)
    (post : ∀ config, Q config h) : Bounded (Log_configurationAt self index) Q h := by
  check_bounds

theorem Log_append.bounded {Q entry} (_ : LogWithin% h (2 ^ 31))
    (post : ∀ (entries : List Entry) (config : Configuration),
      entries.length ≤ h.Log.entries.length + 1 →
      config.voters = entry.voters.getD h.Log.configuration.voters →
      Q () { h with Log.entries := entries, Log.configuration := config }) :
    Bounded (Log_append self entry) Q h := by
  check_bounds <;> simp [*]

theorem Log_replaceFrom.bounded {Q first} {more : List Entry}
    (_ : LogWithin% h (2 ^ 30) ∧ Within% first (2 ^ 61) ∧ more.length ≤ 2 ^ 30)
    (post : ∀ (entries : List Entry) config, entries.length ≤ 2 ^ 31 →
      Q () { h with Log.entries := entries, Log.configuration := config }) :
    Bounded (Log_replaceFrom self first more) Q h := by
  check_bounds

theorem Log_beginAfter.bounded {Q} {s : Snapshot}
    (_ : LogWithin% h (2 ^ 30) ∧ 0 ≤ s.index ∧ s.index < 2 ^ 60)
    (post : ∀ (entries : List Entry) config, entries.length ≤ 2 ^ 30 →
      Q () { h with Log := ⟨entries, s, config⟩ }) :
    Bounded (Log_beginAfter self s) Q h := by
  check_bounds
