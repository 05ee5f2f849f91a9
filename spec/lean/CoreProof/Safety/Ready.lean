import CoreProof.Safety.Frames
import CoreProof.Safety.Invariant
/-! # A `Ready` keeps the disk and the state machine in step with the node -/
namespace Java
open Jdk Tla
variable {self : Unit} {E : Heap → Prop} {h : Heap}

theorem Raft_takeMessages.safe {Q}
    (post : ∀ sent rest, sent ⊆ h.Raft.outbox → rest ⊆ h.Raft.outbox →
      Q sent { h with Raft.outbox := rest }) :
    Safe (Raft_takeMessages self) E Q h := by
  execute <;> refine post _ _ ?_ ?_ <;> simp <;> exact nth_mem ‹_›

/-- The snapshot in a `Ready`, if a handler has turned snapshot `s` into `s'`. -/
def newSnapshot (s s' : Snapshot) : Option Snapshot := if s'.index = s.index then none else s'

variable [Setup] {w : World} {me : Str} {log log' : Log} {disk : DurableState} {s s' : Snapshot}
  {delivered first : Int} {dataIndex : Option Int}

/-! ## Persistence -/

theorem Raft_takeLogChange.safe {Q} (rep : HasLog% h log')
    (post : ∀ change first, first = 0 →
      (∀ {disk s log delivered dataIndex}, OnDisk disk s log → s.index ≤ delivered →
        Changed delivered dataIndex log s log' h.Log.snapshot h.Raft.logChangedFrom →
        OnDisk ((disk.install (newSnapshot s h.Log.snapshot)).change change) h.Log.snapshot log') →
      Q change { h with Raft.logChangedFrom := first }) :
    Safe (Raft_takeLogChange self) E Q h := by
  execute
  all_goals
    refine post _ _ (by first | assumption | rfl) fun stored _ changed => ?_
    unfold newSnapshot
    rcases changed with _ | ⟨_, agree⟩ | ⟨_, len, _, _⟩ <;> try omega
  · rwa [if_pos rfl]
  · rw [if_neg (by omega)]
    exact ⟨rfl, rep.snapshot, len.trans (Int.add_zero _).symm, .nil⟩
  · rw [if_pos rfl]
    have := stored.base
    refine ⟨stored.1, stored.2.splice ⟨agree, ?_, ‹_›⟩ ?_⟩
    all_goals dsimp only [DurableState.install]; omega

/-! ## Delivery -/

/-- Entries that begin after both the delivered ones and the snapshot are in order. -/
theorem Changed.inOrder {r : Ready} (changed : Changed delivered dataIndex log s log' s' first)
    (_ : s.index ≤ delivered) (snapshot : r.snapshot = newSnapshot s s')
    (_ : r.committedFrom = max delivered s'.index + 1) :
    (Output.ready r).InOrder delivered dataIndex ∧
    (Output.ready r).advance delivered = max delivered s'.index + size r.committed := by
  simp only [Output.InOrder, Output.advance, snapshot, newSnapshot]
  cases changed <;> grind

theorem Segment.decided {term known prev entries} (segment : Segment log prev entries)
    (committed : w.Committed term log known)
    (_ : size entries = 0 ∨ (first = prev + 1 ∧ 0 ≤ prev ∧ prev + size entries ≤ known)) :
    ∀ x ∈ entries.mapIdx fun k entry => (first + k, entry), Decided w x := by
  intro x mem
  obtain ⟨k, inside, rfl⟩ := List.mem_mapIdx.1 mem
  have : size entries = entries.length := rfl
  refine ⟨term, log, committed.shorter (by omega), by omega, ?_⟩
  exact nth_eq inside ▸ (segment.at (first + k) k).1

/-! ## The whole `Ready` -/

theorem RaftNode_ready.safe {Q action installed} {hardState : Option HardState}
    (rep : HasLog% h log')
    (post : ∀ r h',
      (∀ {w me disk s log delivered dataIndex}, OnDisk disk s log → s.index ≤ delivered →
        WellFormed me delivered h →
        Changed delivered dataIndex log s log' h.Log.snapshot h.Raft.logChangedFrom →
        OfHeap% Reaches w me h log' →
        hardState.getD disk.hardState = ⟨h.Raft.currentTerm, h.Raft.votedFor⟩ →
        installed = newSnapshot s h.Log.snapshot →
        Returns w me disk delivered dataIndex (.ready r) h') →
      Q r h') :
    Safe (RaftNode_ready self action hardState installed) E Q h := by
  have := rep.bounds
  have := @size_nil Entry
  execute
  all_goals
    rename_i saved persists _ _ sent rest
    refine post _ _ ?_
    rintro w me disk s log _ _ stored covered ⟨id, nodeId, rfl, apart⟩ changed reaches hardState rfl
    refine ⟨(changed.inOrder covered rfl (by dsimp only <;> omega)).1, ?_⟩
    rw [(changed.inOrder covered rfl (by dsimp only <;> omega)).2]
    refine reaches.2.imp fun w ⟨known, _, knows, facts⟩ => ⟨?settled, ?packets, ?entries⟩
    case settled =>
      refine ⟨log', rep, ⟨id, nodeId, ?_, apart⟩, saved,
        ⟨known, ?_, knows, facts.votes, facts.acks, fun m mem => facts.outbox m (rest mem)⟩,
        hardState, persists stored covered changed, ?_⟩
      all_goals dsimp only; omega
    case packets => exact List.forall_mem_map.2 fun m mem => facts.outbox m (sent mem)
    case entries => first
      | exact (Segment.nil (prev := 0)).decided knows.commitCert (.inl rfl)
      | exact ‹Segment log' _ _›.decided knows.commitCert (by dsimp only; omega)

/-- `RaftNode.after` turns any handler into a call. -/
theorem RaftNode_after.safe {Q action handler} (inv : w.Inv)
    (settled : Settled w me disk delivered h) (handles : Handles w me dataIndex handler)
    (invalid : ∀ h', Settled w me disk delivered h' → E h')
    (post : ∀ r h', Returns w me disk delivered dataIndex (.ready r) h' → Q r h') :
    Safe (RaftNode_after self action handler) E Q h := by
  have ⟨log, rep, formed, saved, now, hardState, stored, covered⟩ := settled
  execute
  refine (handles h log _ rep formed saved (now.reaches inv)).mono ?_ ?_
  · rintro _ h' ⟨rep', formed, changed, reaches⟩
    execute
    all_goals
      rename_i returns _
      refine post _ _ (returns stored covered formed changed reaches ?_ ?_)
      · first | rfl | (rw [hardState]; symm; congr 1)
      · first | exact (if_pos ‹_›).symm | exact (if_neg ‹_›).symm
  · rintro _ (rfl | ⟨leads, _, rfl⟩)
    · exact invalid _ settled
    · refine invalid _ ⟨log, rep, formed, saved, ?_, hardState, stored, covered⟩
      exact now.imp fun _ ⟨le, knows, facts⟩ =>
        ⟨le, knows, by simp [leads], facts.acks, facts.outbox⟩
