import CoreProof.Safety.Invariant
/-! # How a follower in `Raft.java` checks a leader's message and stores its entries -/
namespace Java
open Jdk Tla
variable {E : Heap → Prop} {h : Heap} {self : Unit} {m : AppendEntries}

theorem Raft_follow.safe {Q term leader} (no : term < h.Raft.currentTerm → Q false h)
    (yes : ∀ vote,
      h.Raft.currentTerm ≤ term → (term = h.Raft.currentTerm → vote = h.Raft.votedFor) →
      Q true { h with
        Raft.currentTerm := term, Raft.votedFor := vote
        Raft.role := .ofFollower ⟨leader⟩, Raft.heardInTime := true }) :
    Safe (Raft_follow self term leader) E Q h := by
  execute <;> first
    | exact no (by omega)
    | exact yes _ (by omega) (by omega)
    | obtain rfl : term = h.Raft.currentTerm := by omega
      exact yes _ (by omega) fun _ => rfl

variable [Setup] {log : Log}

/-! ## `InputChecks.java` -/

/-- A message comes from a second leader of this term, or conflicts with a committed entry. -/
def Contradicts (h : Heap) (log : Log) (term index entryTerm : Int) : Prop :=
  (term = h.Raft.currentTerm ∧ label h.Raft.role = "Leader") ∨
  (h.Raft.currentTerm ≤ term ∧ index ≤ max h.Raft.commitIndex h.Log.snapshot.index ∧
    ¬ HasTerm log h.Log.snapshot.index index entryTerm)

theorem InputChecks_checkLeader.safe {Q term leader index entryTerm} (rep : HasLog% h log)
    (invalid : Contradicts h log term index entryTerm → E h)
    (post : ¬ Contradicts h log term index entryTerm → Q () h) :
    Safe (InputChecks_checkLeader self term leader index entryTerm) E Q h := by
  execute
  all_goals
    first | apply invalid | apply post
    clear invalid post
    unfold Contradicts
    grind

/-- `Compaction.install` changes the log first, so it needs to know when a heartbeat is rejected. -/
theorem InputChecks_checkAppendEntries.safe {Q} (rep : HasLog% h log)
    (invalid : (size m.entries = 0 → Contradicts h log m.term m.prevLogIndex m.prevLogTerm) → E h)
    (post : Q () h) :
    Safe (InputChecks_checkAppendEntries self m) E Q h := by
  execute
  · exact invalid fun _ => ‹_›
  · skip_loop
    execute <;> first | exact post | exact ⟨rfl, trivial⟩ | exact invalid fun _ => by omega

/-! ## Storing entries -/

/-- The message is a slice of `source`, and has passed a sound consistency check. -/
def Consistent (log : Log) (base : Int) (m : AppendEntries) (source : Log) : Prop :=
  SliceOf source m ∧ HasTerm log base m.prevLogIndex m.prevLogTerm ∧
    ∀ index ≤ Len source, HasTerm log base index (termOf source index) → Agree log source index

/-- Afterwards the log has all of the message's entries. It changes only if it lacked one. -/
theorem Raft_storeMissing.safe {Q} (rep : HasLog% h log)
    (same : (∀ source, Consistent log h.Log.snapshot.index m source →
        Agree log source (m.prevLogIndex + size m.entries)) →
      Q () h)
    (changed : ∀ log' entries config first, Represents log' h.Log.snapshot entries config →
      0 < size m.entries → 0 < first ∧ Agree log log' (first - 1) →
      (∀ source, Consistent log h.Log.snapshot.index m source →
        Agree log' source (m.prevLogIndex + size m.entries) ∧
        Len log' = m.prevLogIndex + size m.entries ∧
        ¬ Agree log source (m.prevLogIndex + size m.entries)) →
      Q () { h with
        Log.entries := entries, Log.configuration := config, Raft.logChangedFrom := first }) :
    Safe (Raft_storeMissing self m) E Q h := by
  have := size_nonneg m.entries
  execute
  -- The log has the first `k` entries of the message.
  refine wp_loop (fun (_, k) => ∀ source, Consistent log h.Log.snapshot.index m source →
    Agree log source (m.prevLogIndex + k)) ?_ ?_
  · rintro source ⟨⟨_, prevTerm, _⟩, has, sound⟩
    simpa using sound _ (by omega) (prevTerm ▸ has)
  rintro ⟨_, k⟩ agree
  dsimp only at agree
  execute
  · exact same fun source consistent => (agree source consistent).mono
  · refine ⟨rfl, fun source ⟨⟨segment, _, _⟩, _, sound⟩ => ?_⟩
    refine (sound (m.prevLogIndex + 1 + k) (by omega) ?_).mono
    rwa [← segment.termAt _ k]
  · exact fun _ _ _ => trivial
  next log' _ _ positive spliced rep' =>
    refine changed _ _ _ _ rep' (by omega) ⟨positive, spliced.agree⟩ fun source consistent => ?_
    have agree := agree source consistent
    obtain ⟨⟨segment, -, _⟩, -⟩ := consistent
    have := spliced.len
    have : size (part m.entries k (size m.entries)) = size m.entries - k :=
      size_part (by omega) (by omega) (by omega)
    have rest : Segment source (m.prevLogIndex + k) (part m.entries k (size m.entries)) :=
      segment.part
    refine ⟨⟨by omega, by omega, fun i _ _ => ?_⟩, by omega, fun hadAll => ?_⟩
    · by_cases i ≤ m.prevLogIndex + k
      · rw [← spliced.agree.same i ‹_›, agree.same i ‹_›]
      · rw [(spliced.segment.at i (i - m.prevLogIndex - k - 1)).1,
          (rest.at i (i - m.prevLogIndex - k - 1)).1]
    · have := hadAll.left
      exact ‹¬ HasTerm ..› (.inr ⟨by omega, (termOf_agree hadAll).trans (segment.termAt _ k).symm⟩)
