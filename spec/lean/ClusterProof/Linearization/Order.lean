import ClusterProof.Linearization.Places
/-!
# The sequential execution of one state

Lists the operations by their places, one log index at a time. The commands up to an operation are
then those of the committed log up to its place.
-/
namespace Tla.Cluster
variable [Constants] {σ : State}

abbrev commandsOf (order : List Operation) : List ValueId := order.filterMap (·.command)

/-- The command at an index of a log, if there is one. -/
def commandAt (l : Seq LogEntry) (n : Nat) : List ValueId :=
  if 0 < n ∧ IsCommand (l n).value then [(l n).value] else []

/-- The commands at the indexes below `n`. -/
def commandsBelow (l : Seq LogEntry) : Nat → List ValueId
  | 0 => []
  | n + 1 => commandsBelow l n ++ commandAt l n

theorem commands_prefix (l : Seq LogEntry) (k : Int) :
    commands (Seq.of k fun j => l j) = commandsBelow l (k.toNat + 1) := by
  simp only [commands, Seq.of]
  generalize k.toNat = n
  induction n with
  | zero => simp [commandsBelow, commandAt]
  | succ n shorter =>
    rw [List.range_succ, List.map_append, List.map_append, List.filter_append, shorter]
    refine congrArg (commandsBelow l (n + 1) ++ ·) ?_
    simp only [List.map, List.filter_cons, List.filter_nil, commandAt, decide_eq_true_eq]
    exact ite_congr (propext (and_iff_right n.succ_pos).symm) (fun _ => rfl) fun _ => rfl

/-- The operations whose place is `n`, in order. -/
structure Block (σ : State) (n : Nat) (block : List Operation) : Prop where
  mem : ∀ x, x ∈ block ↔ Place σ x n
  sorted : block.Pairwise TieBreak
  effect : commandsOf block = commandAt σ.chosen n

/-- The operations whose places are below `n`, in order. -/
structure Execution (σ : State) (n : Nat) (order : List Operation) : Prop where
  placed : ∀ x ∈ order, ∃ k : Int, k < n ∧ Place σ x k
  sorted : order.Pairwise (MayPrecede σ)
  effect : commandsOf order = commandsBelow σ.chosen n
  results : ∀ x, ∀ k < n, Place σ x (k : Nat) → ∃ before after,
    order = before ++ x :: after ∧ commandsOf (before ++ [x]) = commandsBelow σ.chosen (k + 1)

variable (C : Consistent σ)
include C

/-- The reads at an index can be listed, because their ids lie between 0 and `invoked`. -/
theorem Consistent.readsAt (k : Int) : ∃ reads : List Operation,
    (∀ x, x ∈ reads ↔ x.command = none ∧ Place σ x k) ∧ reads.Pairwise TieBreak := by
  classical
  let all : List Operation := (List.range (σ.invoked + 1).toNat).map fun (n : Nat) => ⟨n, none⟩
  refine ⟨all.filter (Place σ · k), fun x => ?_, .filter _ (List.pairwise_map.2 ?_)⟩
  · simp only [all, List.mem_filter, List.mem_map, List.mem_range, decide_eq_true_eq]
    refine and_congr_left fun place => ⟨fun ⟨_, _, is⟩ => is ▸ rfl, fun isRead => ?_⟩
    cases place with
    | write => cases isRead
    | read a member =>
      have := C.stamp member
      exact ⟨a.id.toNat, by omega, by rw [Int.toNat_of_nonneg (by omega)]⟩
  · exact List.pairwise_lt_range.imp fun lt => ⟨rfl, fun _ => Int.ofNat_lt.2 lt⟩

/-- A write's place holds its command, and no other write. -/
theorem Place.ofWrite {x k} (place : Place σ x k) (isWrite : x.command ≠ none) :
    1 ≤ k ∧ IsCommand (σ.chosen k).value ∧ x.command = some (σ.chosen k).value ∧
    ∀ y k', Place σ y k' → k' = k → y.command ≠ none → y = x := by
  have invoked := place.invoked C
  cases place with
  | read => exact (isWrite rfl).elim
  | write e appended committed =>
    have value : (σ.chosen e.index).value = e.value := congrArg LogEntry.value committed.2
    rw [value]
    refine ⟨(mem_domain.1 committed.1).1, C.writeIsCommand invoked, rfl, ?_⟩
    intro y _ other index isWrite
    refine C.uniqueIds (other.invoked C) invoked ?_
    cases other with
    | read => exact (isWrite rfl).elim
    | write f hf cf => exact (C.writesCommitOnce.2 f hf e appended ⟨cf, committed⟩).2 index

/-- Each index has at most one write, which is followed by its reads. -/
theorem Consistent.block (n : Nat) (le : n ≤ Len σ.chosen) : ∃ block, Block σ n block := by
  obtain ⟨reads, mem, sorted⟩ := C.readsAt n
  have isRead (x) (member : x ∈ reads) : x.command = none := ((mem x).1 member).1
  have silent : commandsOf reads = [] := List.filterMap_eq_nil_iff.2 isRead
  by_cases write : ∃ x, Place σ x n ∧ x.command ≠ none
  · obtain ⟨x, place, isWrite⟩ := write
    obtain ⟨pos, isCommand, command, only⟩ := place.ofWrite C isWrite
    refine ⟨x :: reads, fun y => ?_, .cons (fun y h => ⟨isRead y h, (absurd · isWrite)⟩) sorted, ?_⟩
    · have := only y n
      grind
    · rw [commandAt, if_pos ⟨by omega, isCommand⟩]
      simp only [commandsOf, List.filterMap_cons, command, silent]
  · refine ⟨reads, by grind, sorted, silent.trans (if_neg fun ⟨pos, isCommand⟩ => ?_).symm⟩
    obtain ⟨e, appended, (index : e.index = n), committed⟩ := C.onlyWritesCommit n
      (mem_domain.2 (by omega)) (isCommand ∘ Or.imp_right List.mem_singleton.1)
    exact write ⟨⟨e.id, some e.value⟩, index ▸ .write e appended committed, nofun⟩

theorem Execution.append {n order block} (E : Execution σ n order) (B : Block σ n block) :
    Execution σ (n + 1) (order ++ block) := by
  have placed {x} := (B.mem x).1
  have effect : commandsOf (order ++ block) = commandsBelow σ.chosen (n + 1) := by
    rw [commandsBelow, ← E.effect, ← B.effect]
    exact List.filterMap_append
  refine ⟨?placed, List.pairwise_append.2 ⟨E.sorted, ?within, ?across⟩, effect, ?results⟩
  case placed =>
    intro x member
    obtain old | new := List.mem_append.1 member
    · exact (E.placed x old).imp fun _ => .imp_left (by omega)
    · exact ⟨n, by omega, placed new⟩
  case within =>
    exact B.sorted.imp_of_mem fun x y tie => (placed x).mayPrecede C (placed y) (.inr ⟨rfl, tie⟩)
  case across =>
    intro x old y new
    obtain ⟨k, lt, place⟩ := E.placed x old
    exact place.mayPrecede C (placed new) (.inl lt)
  case results =>
    intro x k lt place
    obtain lt | rfl := Nat.lt_succ_iff_lt_or_eq.1 lt
    · obtain ⟨before, after, rfl, result⟩ := E.results x k lt place
      exact ⟨before, after ++ block, by simp, result⟩
    -- Only reads follow `x` in its block, so it sees the whole block's effect.
    obtain ⟨before, after, rfl⟩ := List.append_of_mem ((B.mem x).2 place)
    obtain ⟨-, rest, -⟩ := List.pairwise_append.1 B.sorted
    have silent : after.filterMap (·.command) = [] :=
      List.filterMap_eq_nil_iff.2 fun y member => (List.rel_of_pairwise_cons rest member).1
    refine ⟨order ++ before, after, by simp, ?_⟩
    rw [← effect]
    simp [commandsOf, List.filterMap_cons, silent]

theorem Consistent.execution (n : Nat) (le : n ≤ Len σ.chosen + 1) :
    ∃ order, Execution σ n order := by
  induction n with
  | zero => exact ⟨[], by simp, .nil, rfl, by simp⟩
  | succ n shorter =>
    obtain ⟨order, E⟩ := shorter (by omega)
    obtain ⟨block, B⟩ := C.block n (by omega)
    exact ⟨_, E.append C B⟩

/-- An answer returns the committed commands up to its index. -/
theorem Consistent.result {a} (member : a ∈ σ.answers) : ∃ n : Nat,
    a.index = n ∧ n ≤ Len σ.chosen ∧ commands a.result = commandsBelow σ.chosen (n + 1) := by
  obtain ⟨⟨len, le⟩, same⟩ := C.resultsAreChosen a member
  simp only [AsRecord, Set.mem_range] at len le same
  have := len_nonneg a.result
  have is : a.result = Seq.of a.index fun k => σ.chosen k := Seq.ext (by grind) (by grind)
  exact ⟨a.index.toNat, by omega, by omega, by rw [is, commands_prefix]⟩
