import Printed.Core
import Proof.Logs
import CoreProof.Logic.Collections
/-!
# How a snapshot and a list of entries represent a log

`log` is always a log of the spec: it starts at index 1, and includes the compacted entries.
-/
namespace Java
open Jdk Tla
set_option linter.unusedSectionVars false
variable [Constants]

noncomputable def termOf (log : Log) (index : Int) : Int :=
  if index = 0 then 0 else (log index).term

/-- How Java's entries map to the spec's. The proofs of the core and the server each have one. -/
class Encoding where
  toSpec : Entry → LogEntry
  Encodable : Entry → Prop
  /-- The value is that of a membership entry with these voters. -/
  HasVoters : ValueId → Voters → Prop
  NoVoters : ValueId → Prop
  /-- The initial configuration. -/
  initial : ValueId
  term : ∀ {e}, (toSpec e).term = e.term
  hasVoters : ∀ {e voters}, Encodable e → e.voters = some voters → HasVoters (toSpec e).value voters
  noVoters : ∀ {e}, e.voters = none → NoVoters (toSpec e).value
export Encoding (toSpec Encodable HasVoters NoVoters)
variable [Encoding]

/-- The spec's entry `x` stands for Java's entry `e`. -/
def Encodes (x : LogEntry) (e : Entry) : Prop := x = toSpec e ∧ Encodable e

theorem Encodes.term {x e} (h : Encodes x e) : x.term = e.term := h.1 ▸ Encoding.term

theorem Encodes.hasVoters {x e voters} (h : Encodes x e) (is : e.voters = some voters) :
    HasVoters x.value voters := h.1 ▸ Encoding.hasVoters h.2 is

theorem Encodes.noVoters {x e} (h : Encodes x e) (is : e.voters = none) : NoVoters x.value :=
  h.1 ▸ Encoding.noVoters is

/-- The result of `Log.hasTerm`, which takes all entries before the snapshot at `base` to match. -/
def HasTerm (log : Log) (base index term : Int) : Prop :=
  index < base ∨ (index ≤ Len log ∧ termOf log index = term)

/-- The entries follow index `prev` in the log. -/
def Segment (log : Log) (prev : Int) (entries : List Entry) : Prop :=
  ∀ k, 0 ≤ k → k < size entries → Encodes (log (prev + k + 1)) (nth entries k)

/-- The message carries a part of the log `source`. -/
def SliceOf (source : Log) (m : AppendEntries) : Prop :=
  Segment source m.prevLogIndex m.entries ∧ m.prevLogTerm = termOf source m.prevLogIndex ∧
    0 ≤ m.prevLogIndex ∧ m.prevLogIndex + size m.entries ≤ Len source

/-- These voters are in force at all indexes from `first` to `last`. -/
def InForce (log : Log) (first last : Int) (voters : Voters) : Prop :=
  ∃ origin, 0 ≤ origin ∧ origin ≤ first ∧ first ≤ last ∧
    HasVoters (if origin = 0 then Encoding.initial else (log origin).value) voters ∧
    ∀ i, origin < i → i ≤ last → NoVoters (log i).value

structure SnapshotOf (log : Log) (s : Snapshot) : Prop where
  index : 0 ≤ s.index ∧ s.index ≤ Len log
  term : s.term = termOf log s.index
  voters : InForce log s.index s.index s.voters

/-- The snapshot and the entries make up the log. -/
structure Stores (log : Log) (s : Snapshot) (entries : List Entry) : Prop where
  snapshot : SnapshotOf log s
  len : Len log = s.index + size entries
  segment : Segment log s.index entries

/-- The invariant of the fields of Java's `Log`, which caches the latest configuration. -/
structure Represents (log : Log) (s : Snapshot) (entries : List Entry) (config : Configuration) :
    Prop extends Stores log s entries where
  voters : InForce log config.index (Len log) config.voters

/-- `log'` is `log` up to `prev`, followed by the entries. -/
structure Spliced (log : Log) (prev : Int) (entries : List Entry) (log' : Log) : Prop where
  agree : Agree log log' prev
  len : Len log' = prev + size entries
  segment : Segment log' prev entries

variable {log log' : Log} {prev prev' first first' last last' term n i a b : Int}
  {entries more : List Entry} {voters : Voters} {s : Snapshot} {e : Entry}

theorem termOf_agree (agree : Agree log log' n) (_ : 0 ≤ i ∧ i ≤ n := by omega) :
    termOf log i = termOf log' i := by
  unfold termOf
  split
  · rfl
  · rw [agree.same i (by omega)]

/-! ## Segments -/

theorem Segment.at (segment : Segment log prev entries) (i k)
    (range : 0 ≤ k ∧ k < size entries ∧ i = prev + k + 1 := by omega) :
    Encodes (log i) (nth entries k) :=
  range.2.2 ▸ segment k range.1 range.2.1

theorem Segment.termAt (segment : Segment log prev entries) (i k)
    (_ : 0 ≤ prev ∧ 0 ≤ k ∧ k < size entries ∧ i = prev + k + 1 := by omega) :
    (nth entries k).term = termOf log i := by
  rw [termOf, if_neg (by omega), (segment.at i k).term]

theorem Segment.nil : Segment log prev [] := fun _ _ (_ : _ < (0 : Int)) => by omega

theorem Segment.one (is : Encodes (log (prev + 1)) e) : Segment log prev [e] := by
  intro k _ (_ : _ < (1 : Int))
  obtain rfl : k = 0 := by omega
  rwa [Int.add_zero]

theorem Segment.shift (segment : Segment log (prev + 1 - 1) entries) :
    Segment log prev entries := by
  simpa using segment

theorem Segment.part (segment : Segment log prev entries)
    (range : 0 ≤ a ∧ a ≤ b ∧ b ≤ size entries ∧ prev' = prev + a := by omega) :
    Segment log prev' (part entries a b) := by
  intro k _ inside
  rw [size_part range.1 range.2.1 range.2.2.1] at inside
  rw [nth_part range.1 ‹_› (by omega)]
  exact segment.at _ _

theorem Segment.append (left : Segment log prev entries) (right : Segment log prev' more)
    (_ : prev' = prev + size entries := by omega) : Segment log prev (entries ++ more) := by
  intro k _ inside
  rw [size_append] at inside
  rw [nth_append ‹_›]
  split
  · exact left.at _ _
  · exact right.at _ _

theorem Segment.agree (segment : Segment log prev entries) (agree : Agree log log' n)
    (_ : 0 ≤ prev ∧ prev + size entries ≤ n := by omega) : Segment log' prev entries :=
  fun k low high => agree.same (prev + k + 1) (by omega) ▸ segment k low high

/-! ## The voters in force -/

theorem InForce.le : InForce log first last voters → first ≤ last
  | ⟨_, _, _, le, _⟩ => le

theorem InForce.here (is : HasVoters (log i).value voters) (_ : 0 < i := by omega) :
    InForce log i i voters :=
  ⟨i, by omega, by omega, by omega, by rwa [if_neg (by omega)], by intros; omega⟩

/-- The range may shrink, or grow over entries that are not membership changes. -/
theorem InForce.move (inForce : InForce log first last voters)
    (range : first ≤ first' ∧ first' ≤ last' := by omega)
    (plain : ∀ i, last < i → i ≤ last' → NoVoters (log i).value := by intros; omega) :
    InForce log first' last' voters :=
  let ⟨origin, nonneg, _, _, is, old⟩ := inForce
  ⟨origin, nonneg, by omega, range.2, is, fun i low high =>
    if known : i ≤ last then old i low known else plain i (by omega) high⟩

theorem InForce.agree (inForce : InForce log first last voters) (agree : Agree log log' last) :
    InForce log' first last voters := by
  obtain ⟨origin, nonneg, before, le, is, plain⟩ := inForce
  refine ⟨origin, nonneg, before, le, ?_, fun i low high => ?_⟩
  · split
    · rwa [if_pos ‹_›] at is
    · rwa [if_neg ‹_›, agree.same origin (by omega)] at is
  rw [← agree.same i (by omega)]
  exact plain i low high

/-! ## Replacing a suffix -/

theorem exists_spliced (log prev entries) (range : 0 ≤ prev ∧ prev ≤ Len log)
    (encodable : ∀ k, 0 ≤ k → k < size entries → Encodable (nth entries k)) :
    ∃ log', Spliced log prev entries log' := by
  have := size_nonneg entries
  refine ⟨.of (prev + size entries) fun i =>
    if i ≤ prev then log i else toSpec (nth entries (i - prev - 1)), ?_, ?_, fun k _ _ => ?_⟩
  · refine ⟨range.2, by rw [len_of]; omega, fun i _ _ => ?_⟩
    rw [at_of ‹_› (by omega), if_pos ‹_›]
  · rw [len_of]
    omega
  · rw [at_of (by omega) (by omega), if_neg (by omega), show prev + k + 1 - prev - 1 = k by omega]
    exact ⟨rfl, encodable k ‹_› ‹_›⟩

theorem Spliced.lastEntry (spliced : Spliced log prev [e] log') : Encodes (log' (prev + 1)) e :=
  spliced.segment.at _ 0 (by simp)

theorem Spliced.eq_append (spliced : Spliced log (Len log) [e] log') :
    log' = Tla.Append log (toSpec e) := by
  have len : Len log' = Len log + 1 := spliced.len
  refine Seq.ext (by rw [len_append, len]) fun k _ _ => ?_
  rw [at_append ‹_› (by omega)]
  split
  · exact (spliced.agree.same k ‹_›).symm
  · rw [show k = Len log + 1 by omega, spliced.lastEntry.1]

theorem SnapshotOf.agree (snapshot : SnapshotOf log s) (agree : Agree log log' n)
    (_ : s.index ≤ n := by omega) : SnapshotOf log' s :=
  have := snapshot.index
  have := agree.right
  ⟨by omega, snapshot.term.trans (termOf_agree agree), snapshot.voters.agree agree.mono⟩

theorem Stores.bounds (stores : Stores log s entries) :
    0 ≤ s.index ∧ 0 ≤ size entries ∧ Len log = s.index + size entries :=
  ⟨stores.snapshot.index.1, size_nonneg _, stores.len⟩

theorem Stores.splice (stores : Stores log s entries) (spliced : Spliced log prev more log')
    (_ : 0 ≤ n ∧ prev = s.index + n := by omega) : Stores log' s (part entries 0 n ++ more) := by
  obtain ⟨agree, len, new⟩ := spliced
  have := stores.bounds
  have := agree.left
  have : size (part entries 0 n) = n - 0 := size_part (by omega) (by omega) (by omega)
  have kept : Segment log s.index (part entries 0 n) := stores.segment.part
  exact ⟨stores.snapshot.agree agree, by rw [size_append]; omega, (kept.agree agree).append new⟩

theorem Stores.extend (stores : Stores log s entries) (spliced : Spliced log (Len log) more log') :
    Stores log' s (entries ++ more) := by
  simpa [part, size] using stores.splice spliced ⟨size_nonneg entries, stores.len⟩
