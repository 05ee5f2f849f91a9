import CoreProof.Shared.Majorities
import CoreProof.Logic.Execute
/-! # `Voters.java` and `Quorum.java` compute majorities -/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap} {voters : Voters}

/-! ## The constructor -/

theorem Voters_sorted.safe {Q names} (post : ∀ set, set.Nodup → Q set h) :
    Safe (Voters_sorted names) E Q h := by
  execute
  have sorted := sort_sorted (β := Str) List.le_total List.le_trans names
  rw [List.pairwise_iff_getElem] at sorted
  generalize sortBy id names = set at *
  -- Neighbors differ, which in a sorted list excludes all duplicates.
  refine wp_loop (fun k => ∀ j : Nat, j + 1 < k → nth set (j + 1 : Nat) ≠ nth set j)
    (by intros; omega) fun k differ => ?_
  execute
  · refine post _ (List.pairwise_iff_getElem.2 fun a b inside _ _ same => ?_)
    refine differ a (by unfold size at *; omega) ?_
    rw [nth_eq inside, nth_eq (by omega)]
    by_cases next : a + 1 = b
    · subst next
      exact same.symm
    · exact List.le_antisymm (same ▸ sorted _ _ _ _ (by omega)) (sorted _ _ _ _ (by omega))
  · refine ⟨rfl, fun j _ => if _ : j + 1 < k then differ j ‹_› else ?_⟩
    rwa [show (j + 1 : Nat) = k by omega, show j = k - 1 by omega]

theorem Voters_new.safe {Q sets} (post : ∀ voters : Voters, voters.Valid → Q voters h) :
    Safe (Voters_new sets) E Q h := by
  execute
  refine wp_each (fun _ (sorted : List (List Str)) h' => h = h' ∧ ∀ set ∈ sorted, set.Nodup)
    ⟨rfl, nofun⟩ ?_ ?_
  · rintro _ _ _ _ - ⟨rfl, nodup⟩
    execute
    · exact ⟨rfl, forall_mem_snoc nodup ‹_›⟩
    · exact ⟨rfl, nodup⟩
  · rintro sorted _ ⟨rfl, nodup⟩
    have perm := sort_perm listToString sorted
    execute
    refine post _ ⟨fun (empty : sortBy _ sorted = []) => ?_, fun _ mem => nodup _ (perm.subset mem)⟩
    cases (empty ▸ perm).nil_eq
    contradiction

/-! ## Quorums -/

theorem Voters_isQuorum.safe {Q servers}
    (yes : voters.Majority (contains servers) → Q true h) (no : Q false h) :
    Safe (Voters_isQuorum voters servers) E Q h := by
  execute
  refine wp_each (fun done returned h' =>
      h = h' ∧ returned = (none, ()) ∧ Voters.Majority ⟨done⟩ (contains servers))
    ⟨rfl, rfl, nofun⟩ ?_ ?_
  · rintro done set _ _ - ⟨rfl, rfl, majority⟩
    execute
    refine wp_each (fun done (count : Int) h' => h = h' ∧ count = done.countP (contains servers))
      ⟨rfl, rfl⟩ ?_ ?_
    · rintro _ _ _ _ - ⟨rfl, rfl⟩
      execute <;> simp [*]
    · rintro _ _ ⟨rfl, rfl⟩
      execute
      · exact no
      · exact ⟨rfl, rfl, forall_mem_snoc majority (by unfold size at *; omega)⟩
  · rintro _ _ ⟨rfl, rfl, majority⟩
    execute
    exact yes majority

theorem Quorum_majorityIndex.safe {Q indexes}
    (post : ∀ index, indexes.length < 2 * indexes.countP (index ≤ ·) → Q index h) :
    Safe (Quorum_majorityIndex indexes) E Q h := by
  execute
  next inside =>
    refine post _ ?_
    rw [← (sort_perm id indexes).countP_eq, ← (sort_perm id indexes).length_eq]
    have := count_sorted (sort_sorted Int.le_total Int.le_trans indexes) inside
    have := Int.tdiv_eq_ediv_of_nonneg (a := size (sortBy id indexes) - 1) (b := 2) (by omega)
    have : size (sortBy id indexes) = (sortBy id indexes).length := rfl
    omega

/-- The caller names the function `indexOf` that its lambda computes. -/
theorem Voters_quorumIndex.safe {Q lambda}
    (caller : ∃ indexOf : Str → Int,
      (∀ x, Safe (lambda x) E (fun index h' => h = h' ∧ index = indexOf x) h) ∧
      ∀ index, voters.Majority (index ≤ indexOf ·) → Q index h) :
    Safe (Voters_quorumIndex voters lambda) E Q h := by
  obtain ⟨indexOf, computes, post⟩ := caller
  execute
  refine wp_each (fun done reached h' => h = h' ∧ Voters.Majority ⟨done⟩ (reached ≤ indexOf ·))
    ⟨rfl, nofun⟩ ?_ ?_
  · rintro done set reached _ - ⟨rfl, majority⟩
    execute
    refine wp_loop (fun (array, k) =>
        array.length = set.length ∧ ∀ j : Nat, j < k → array[j]? = some (indexOf (nth set j)))
      ⟨by simp [size], by intros; omega⟩ ?_
    rintro ⟨array, k⟩ ⟨length, filled⟩
    have : size array = array.length := rfl
    execute
    next index half =>
      -- The array is full.
      obtain rfl : array = set.map indexOf := List.ext_getElem (by simpa) fun j inside _ => by
        simpa [inside, nth_eq (length ▸ inside)] using filled j (by omega)
      have new : Voters.Majority ⟨[set]⟩ (index ≤ indexOf ·) :=
        List.forall_mem_singleton.2 (by rwa [List.length_map, List.countP_map] at half)
      refine ⟨rfl, List.forall_mem_append.2 ⟨majority.mono ?_, new.mono ?_⟩⟩ <;> simp <;> omega
    refine (computes _).mono ?_
    rintro _ _ ⟨rfl, rfl⟩
    execute
    refine ⟨rfl, by simpa, fun j _ => ?_⟩
    rw [List.getElem?_set]
    split
    · rw [if_pos (by omega), show k = j by omega]
    · exact filled j (by omega)
  · rintro _ _ ⟨rfl, majority⟩
    execute
    exact post _ majority

/-! ## Membership changes -/

/-- Majorities of two sets overlap if together they outnumber the union. -/
theorem majorities_overlap {other : Voters} {a b} (inA : a ∈ voters.sets) (inB : b ∈ other.sets)
    (large : size (insertAll (insertAll [] a) b) < (size a).tdiv 2 + 1 + ((size b).tdiv 2 + 1))
    (validA : voters.Valid) (validB : other.Valid) : voters.Overlap other := by
  intro p q majorityP majorityQ
  generalize union : insertAll (insertAll [] a) b = all at large
  have := count_subset (all := all) p (validA.2 a inA) (by simp +contextual [← union])
  have := count_subset (all := all) q (validB.2 b inB) (by simp +contextual [← union])
  have := majorityP a inA
  have := majorityQ b inB
  simp only [Int.tdiv_eq_ediv_of_nonneg (size_nonneg _)] at large
  exact count_meet (l := all) (by unfold size at large; omega)

theorem Voters_overlap.safe {Q other}
    (yes : ∀ sets, (voters.Valid → other.Valid → voters.Overlap other) → Q true { h with sets })
    (no : ∀ sets, Q false { h with sets }) :
    Safe (Voters_overlap voters other) E Q h := by
  let searching (_ : List (List Str)) (returned : Option Bool × Unit) (h' : Heap) :=
    returned = (none, ()) ∧ ∃ sets, h' = { h with sets }
  execute
  refine wp_each searching ⟨rfl, _, rfl⟩ ?_ ?_
  · rintro _ a _ _ ⟨inA, -⟩ ⟨rfl, _, rfl⟩
    execute
    refine wp_each searching ⟨rfl, _, rfl⟩ ?_ ?_
    · rintro _ b _ _ ⟨inB, -⟩ ⟨rfl, _, rfl⟩
      execute
      · exact yes _ (majorities_overlap inA inB ‹_›)
      · exact ⟨rfl, _, rfl⟩
    · rintro _ _ ⟨rfl, _, rfl⟩
      execute
      exact ⟨rfl, _, rfl⟩
  · rintro _ _ ⟨rfl, _, rfl⟩
    execute
    exact no _
