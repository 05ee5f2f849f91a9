import ServerProof.Simulation.Invariant
/-! # What the invariants of the world and of the disk say about a tracked server -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

/-! ## The invariant of the world, in terms of a tracked server -/

namespace SameVars
variable (A : SameVars w i s a k) (I : Inv w)
include A I

theorem last : w.last i = endOf k.log := A.log ▸ (I.path i).last I.pos.tree
theorem path : Path w.tree (endOf k.log) k.log := by rw [← A.last I, ← A.log]; exact I.path i

theorem bounds : 0 ≤ a ∧ a ≤ s ∧ s ≤ Len k.log ∧ a ≤ Len w.chosen ∧ 0 ≤ k.commit ∧
    k.commit ≤ Len k.log := by
  have := (I.bounds i).2
  rwa [A.last I, A.applied, A.saved, A.commit] at this

theorem knows : Knows w.tree w.committed k.term (endOf k.log) a := by
  rw [← A.last I, ← A.term, ← A.applied]
  exact I.applied i

theorem chosen (n) (pos : 1 ≤ n) (le : n ≤ a) : k.log n = w.chosen n :=
  I.pos.hasChosen (A.path I) (A.knows I) I.chosen (A.bounds I).2.2.2.1 n pos le

theorem quorum {S} (h : k.HasQuorum S) : Quorum (w.tree.voters (w.last i)) S := by
  rwa [← (I.config i).2, A.log]

theorem led (leads : k.Leads) : Led w.elected k.term i := A.term ▸ I.pos.led i (A.role.trans leads)

/-- After an entry of the current term come only such entries. -/
theorem ownTerm (own : termAt k.log n = k.term) (range : 0 ≤ n ∧ n ≤ b ∧ b ≤ Len k.log) :
    termAt k.log b = k.term := by
  have t := I.pos.tree
  have high := (A.path I).has t (k := b) (by omega) (by omega)
  have := t.le (t.linear high ((A.path I).has t (k := n) (by omega) (by omega)) range.2.1)
  have := t.le high
  have := (I.pos.last i).2
  rw [A.last I, A.term] at this
  dsimp only at *
  omega

/-- A follower has the leader's position at each index that passes the consistency check. -/
theorem fits (L : Tracked w i s a k) {q} (path : Path w.tree q l) (term : q.term = k.term)
    (follows : k.role = "Follower") (range : 0 ≤ n ∧ n ≤ Len l) (fits : k.Fits l n) :
    w.tree.has (endOf k.log) ⟨termAt l n, n⟩ := by
  have t := I.pos.tree
  have := A.bounds I
  have := L.handedOut
  have mine := (A.path I).has t range.1 (by rcases fits with _ | ⟨_, _⟩ <;> omega)
  rcases fits with early | ⟨_, same⟩
  case inr => exact same ▸ mine
  have commit := I.known i (by simp [A.role, follows])
  rw [A.last I, A.term, A.commit] at commit
  have knows := (commit.max (A.knows I)).mono (k' := n) (Int.le_refl _) (by omega)
  have theirs := I.pos.reached (k' := n) (knows.reaches t (Int.le_refl _))
    ⟨q, term, t.refl path.written⟩ (by have := path.len; omega)
  exact t.trans mine (t.longerHas (I.pos.doneTotal (knows.done t mine (Int.le_refl _))
    (theirs.done t (path.has t range.1 range.2) (Int.le_refl _))) (Int.le_refl _))

/-- The durable commit index of the latest leader is up to date. -/
theorem latest (L : Tracked w i s a k) (le : k.durableCommit ≤ a) (current : k.Current)
    (top : ¬ Deposed w.elected k.term) : Len w.chosen ≤ min k.commit k.durableCommit := by
  obtain ⟨isOpen, leads, own, caughtUp⟩ := current
  have stable : k.stable = k.durableIndex := if_pos isOpen
  have := A.bounds I
  have ⟨_, _, _⟩ := L.disk
  have := (L.own leads).1 k.stable (Int.le_refl _) ‹_›
  have own : termAt k.log a = k.term := by
    by_cases k.commit ≤ a
    · exact A.ownTerm I own (by omega)
    · exact A.ownTerm I this (by omega)
  have := I.latestHasAll (i := i)
  rw [A.role, A.log, A.applied, A.term, A.commit] at this
  have := this leads own top
  omega
end SameVars

/-! ## The disk -/

theorem stable_flushed (N : SaveOrder k) (D : OnDisk s k) (h : k.required ≤ k.fence) :
    k.stable = Len k.log := by
  have := D.2.2.1
  clear D
  grind [SaveOrder, Local.stable]

theorem stable_fenced (N : SaveOrder k) (h : k.Fenced) : k.stable = Len k.log := by
  grind [SaveOrder, Local.stable]

/-- Behind a fence, anything may change. -/
theorem OnDisk.fenced (N : SaveOrder k) (h : k.Fenced) (le : s ≤ Len k.log) : OnDisk s k := by
  rw [OnDisk, stable_fenced N h]
  have := N.disk_le_latest
  exact ⟨le, Int.le_refl _, by grind [SaveOrder], fun _ => by omega, fun _ => by omega⟩

theorem OnDisk.extend (D : OnDisk s k) (N : SaveOrder k) (dirty : k.dirty = true)
    (agree : Agree k.log l (Len k.log)) : OnDisk s { k with log := l } := by
  obtain ⟨_, _, _⟩ := agree
  have := N.disk_le_latest
  clear N
  simp only [OnDisk, Reflects, Local.stable] at *
  grind

theorem agree_append {x} : Agree l (Append l x) (Len l) := ⟨Int.le_refl _, by grind, by grind⟩

theorem termAt_append {t v} (range : 0 ≤ n ∧ n ≤ Len l + 1) :
    termAt (Append l ⟨t, v⟩) n = if n ≤ Len l then termAt l n else t := by
  grind [termAt]
