import CoreProof.Shared.Frames
import CoreProof.Shared.Voters
/-! # Summaries of the core's methods that need no invariant -/
namespace Java
open Jdk
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem Snapshot_new.safe {Q index term voters} (post : Q ⟨index, term, voters⟩ h) :
    Safe (Snapshot_new index term voters) E Q h := by
  execute <;> exact post

theorem RequestVote_new.safe {Q a b c d e} (post : Q ⟨a, b, c, d, e⟩ h) :
    Safe (RequestVote_new a b c d e) E Q h := by
  execute <;> exact post

theorem RequestVoteResponse_new.safe {Q a b c d} (post : Q ⟨a, b, c, d⟩ h) :
    Safe (RequestVoteResponse_new a b c d) E Q h := by
  execute <;> exact post

theorem AppendEntriesResponse_new.safe {Q a b c d e} (post : Q ⟨a, b, c, d, e⟩ h) :
    Safe (AppendEntriesResponse_new a b c d e) E Q h := by
  execute <;> exact post

theorem Entry_isNoOp.safe {Q} {e : Entry} (post : Q (decide (e.value = [])) h) :
    Safe (Entry_isNoOp e) E Q h := by
  execute
  simpa [size] using post

theorem Voters_include.safe {Q server} {voters : Voters}
    (yes : (∃ set ∈ voters.sets, server ∈ set) → Q true h)
    (no : (∀ set ∈ voters.sets, server ∉ set) → Q false h) :
    Safe (Voters_include voters server) E Q h := by
  execute
  refine wp_each (fun done returned h' => h = h' ∧ returned = (none, ()) ∧ ∀ set ∈ done, server ∉ set)
    ⟨rfl, rfl, nofun⟩ ?_ ?_
  · rintro done set _ _ ⟨mem, -⟩ ⟨rfl, rfl, none⟩
    execute
    · exact yes ⟨set, mem, (contains_iff.1 ‹_›)⟩
    · exact ⟨rfl, rfl, forall_mem_snoc none fun mem => by simp [contains_iff.2 mem] at *⟩
  · rintro _ _ ⟨rfl, rfl, none⟩
    execute
    exact no none

theorem Raft_takeMessages.safe {Q}
    (post : ∀ rest, rest = [] → Q h.Raft.outbox { h with Raft.outbox := rest }) :
    Safe (Raft_takeMessages self) E Q h := by
  execute
  · have empty : h.Raft.outbox = [] := by simpa [size] using ‹size _ = 0›
    exact empty ▸ post _ empty
  · obtain ⟨m, is⟩ := List.length_eq_one_iff.1 (Int.ofNat_inj.1 ‹size _ = 1›)
    rw [is] at post ⊢
    exact post _ rfl
  · exact post _ rfl

/-- What the journal makes of a `Ready`. -/
def Journaled (old new : Journal_Fields) (r : Ready) (last : Int) (leads : Bool) : Prop :=
  new.prefix = old.prefix ∧
  (r.hardState ≠ none ∨ r.snapshot ≠ none → new.isDue ∧ new.hasFence) ∧
  (r.snapshot ≠ none → new.unchanged = 0) ∧ (r.snapshot = none → new.unchanged ≤ old.unchanged) ∧
  ∀ c, r.log = some c → r.snapshot = none → new.isDue ∧ new.unchanged < c.from ∧
    (c.from ≤ last ∨ leads ∧ (0 < size c.entries → (nth c.entries 0).value = []) → new.hasFence)

theorem Journal_add.safe {Q r last leads}
    (post : ∀ fields, Journaled h.Journal fields r last leads → Q () { h with Journal := fields }) :
    Safe (Journal_add self r last leads) E Q h := by
  execute <;> refine post _ ?_ <;> clear post <;> unfold Journaled <;> grind
