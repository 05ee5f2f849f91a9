import CoreProof.Overflow.Tactics
/-! # Counting voters does not overflow -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit} {voters other : Voters} {names : List Str}

def Voters.Few (voters : Voters) : Prop := ∀ set ∈ voters.sets, set.length < 2 ^ 30

/-- The core divides only by 2. -/
theorem _root_.Jdk.divide.bounded {Q n}
    (post : ∀ half : Int, n - 1 ≤ 2 * half ∧ 2 * half ≤ n + 1 → Q half h) :
    Bounded (divide n 2) Q h := by
  check_bounds
  rw [Int.tdiv_eq_ediv]
  split <;> simp [show Int.sign 2 = 1 from rfl] <;> omega

/-! ## The constructor -/

theorem Voters_sorted.bounded {Q} (_ : names.length < 2 ^ 30)
    (post : ∀ set : List Str, set.length < 2 ^ 30 → Q set h) :
    Bounded (Voters_sorted names) Q h := by
  have := (sort_perm id names).length_eq
  check_bounds
  skip_loop
  check_bounds

theorem Voters_new.bounded {Q sets} (few : Voters.Few ⟨sets⟩)
    (post : ∀ voters : Voters, voters.Few → Q voters h) : Bounded (Voters_new sets) Q h := by
  check_bounds
  refine wp_each (fun _ sorted h' => h = h' ∧ Voters.Few ⟨sorted⟩) ⟨rfl, nofun⟩ ?_ ?_
  · rintro _ _ _ _ ⟨mem, -⟩ ⟨rfl, short⟩
    have := few _ mem
    check_bounds <;> first | exact ⟨rfl, short⟩ | exact ⟨rfl, forall_mem_snoc short ‹_›⟩
  · rintro _ _ ⟨rfl, short⟩
    check_bounds
    exact fun _ mem => short _ ((sort_perm ..).subset mem)

/-! ## Quorums -/

theorem Voters_isQuorum.bounded {Q servers} (few : voters.Few) (post : ∀ result, Q result h) :
    Bounded (Voters_isQuorum voters servers) Q h := by
  check_bounds
  skip_loop <;> check_bounds
  have := few _ ‹_›
  refine wp_each (fun done (count : Int) h' => h = h' ∧ 0 ≤ count ∧ count ≤ done.length)
    ⟨rfl, by simp⟩ ?_ ?_
  · rintro _ _ _ _ ⟨-, _⟩ ⟨rfl, _⟩
    check_bounds
  · rintro _ _ ⟨rfl, _⟩
    check_bounds

theorem Quorum_majorityIndex.bounded {Q} {indexes : List Int} (_ : indexes.length < 2 ^ 30)
    (post : ∀ index, Q index h) : Bounded (Quorum_majorityIndex indexes) Q h := by
  have := (sort_perm id indexes).length_eq
  check_bounds

theorem Voters_quorumIndex.bounded {Q lambda} (few : voters.Few)
    (reads : ∀ x, Bounded (lambda x) (fun _ h' => h = h') h)
    (post : ∀ index : Int, index < 2 ^ 63 → Q index h) :
    Bounded (Voters_quorumIndex voters lambda) Q h := by
  check_bounds
  refine wp_each (fun _ (reached : Int) h' => h = h' ∧ reached < 2 ^ 63) (by arithmetic) ?_ ?_
  · rintro _ _ _ _ ⟨mem, -⟩ ⟨rfl, _⟩
    have := few _ mem
    check_bounds
    refine wp_loop (·.1.length < 2 ^ 30) (by arithmetic) fun _ _ => ?_
    check_bounds
    refine (reads _).mono ?_
    rintro _ _ rfl
    check_bounds
  · rintro _ _ ⟨rfl, _⟩
    check_bounds

/-! ## Membership changes -/

theorem Voters_include.bounded {Q server} (post : ∀ result, Q result h) :
    Bounded (Voters_include voters server) Q h := by
  check_bounds
  skip_loop <;> check_bounds

theorem Voters_majoritiesOverlap.bounded {Q} {a b : List Str}
    (_ : a.length < 2 ^ 30 ∧ b.length < 2 ^ 30) (post : ∀ result sets, Q result { h with sets }) :
    Bounded (Voters_majoritiesOverlap a b) Q h := by
  check_bounds

theorem Voters_overlap.bounded {Q} (few : voters.Few) (fewOthers : other.Few)
    (post : ∀ result sets, Q result { h with sets }) :
    Bounded (Voters_overlap voters other) Q h := by
  execute_bounded
  repeat' skip_loop_over_sets <;> execute_bounded
  all_goals first | exact post _ _ | exact ⟨few _ ‹_›, fewOthers _ ‹_›⟩ | exact ⟨_, rfl, trivial⟩

theorem Reconfiguration_areKnown.bounded {Q} (post : ∀ result sets, Q result { h with sets }) :
    Bounded (Reconfiguration_areKnown voters self) Q h := by
  execute_bounded
  repeat' skip_loop_over_sets <;> execute_bounded
  all_goals first | exact post _ _ | exact ⟨_, rfl, trivial⟩

theorem Reconfiguration_isRemoved.bounded {Q} (post : ∀ result, Q result h) :
    Bounded (Reconfiguration_isRemoved self) Q h := by
  check_bounds
