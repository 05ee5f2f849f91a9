import ServerProof.Kernel.Node
/-! # `SnapshotStore.java`: each name stands for an existing snapshot of the right state -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem SnapshotStore_add.safe {Q index name}
    (post : Q () { h with
      mapsKnown := h.mapsKnown.set h.SnapshotStore.known
        (put (h.mapsKnown.cells h.SnapshotStore.known) name ⟨index⟩) }) :
    Safe (SnapshotStore_add self index name) E Q h := by
  execute <;> exact post

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- A registered name stands for an existing snapshot of the state at its index. -/
theorem SnapshotStore_indexOf.safe {Q name} (S : KernelInv e h k)
    (post : ∀ index, (state : 0 ≤ index → k.known (.state ⟨index, contents e.me name⟩)) →
      (file : 0 ≤ index → name ∈ e.files) → Q index h) :
    Safe (SnapshotStore_indexOf self name) E Q h := by
  execute
  · exact post _ (by omega) (by omega)
  · exact post _ (fun _ => S.knownStates _ _ ‹_›) fun _ => S.knownFiles _ _ ‹_›

/-- No command lies between the result and the index. -/
theorem SnapshotStore_lastCommandUpTo.safe {Q index} (S : KernelInv e h k)
    (post : ∀ last, (∀ a, last ≤ a → index ≤ k.durableCommit → k.NoCommands a index) → Q last h) :
    Safe (SnapshotStore_lastCommandUpTo self index) E Q h := by
  have rep := S.rep
  have same : k.snapshot.index = h.Disk.snapshot.index ∧
      k.snapshot.lastCommand = h.Disk.snapshot.lastCommand := by
    rw [S.snapshot]; exact ⟨rfl, rfl⟩
  execute
  -- The loop has passed only entries without commands.
  refine wp_loop (fun (_, pos) => ∀ n, pos < n → n ≤ index → decode (k.log n).value = none) (by
    dsimp only; omega) ?_
  rintro ⟨_, pos⟩ noOps
  execute
  · exact post _ fun a _ le => ⟨by omega, le, fun n _ _ => noOps n (by omega)⟩
  · exact post _ fun a _ le => ⟨by omega, le, fun n _ _ => noOps n (by omega)⟩
  · exact ⟨rfl, fun n _ le =>
      if late : pos < n then noOps n late le else (‹Segment ..›.at n 0).noOp.2 ‹_›⟩

/-- The message describes a prefix of the log that is committed and durable. -/
theorem SnapshotStore_message.safe {Q peer index} (S : KernelInv e h k)
    (run : Rules (idOf e.me) time first k)
    (post : ∀ m K, Rules (idOf e.me) time first { k with known := K } →
      KernelInv e h { k with known := K } → Offered K m →
      Pause (m.from = e.me ∧ m.snapshot.index = index ∧ index ≤ k.durableCommit ∧ ∀ {f}, k.known f →
        K f) → Q m h) :
    Runs (SnapshotStore_message self peer index) Q h := by
  have rep := S.rep
  execute
  exact post _ _ ((run.output
    (.notice _ (.entries (min h.Raft.commitIndex index) (by heap) (by heap)))).output
    (.notice _ (.snapshot index (by omega) (by heap)))) ((S.learn _).learn _)
    ⟨k.log, .inl (by heap), by heap, ‹_ → SnapshotOf _ _› (by omega)⟩ ⟨S.nodeId, rfl, by heap,
      .inl ∘ .inl⟩

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

theorem SnapshotStore_sendUse.keeps {n peer} :
    Keeps% e time first (SnapshotStore_sendUse self peer n) h := by
  begin_method
  exact ⟨_, run, S.send ‹Offered ..›⟩

/-- The named data is the state at the packet's index. -/
theorem SnapshotStore_send.keeps {n peer name target} :
    Keeps% e time first (SnapshotStore_send self peer n name target) h := by
  begin_method
  all_goals
    obtain ⟨own, rfl, le, more⟩ := ‹Pause _›
    have state := more (‹(0 : Int) ≤ _ → k.known _› ‹_›)
    rw [← own] at state
  · exact ⟨_, run, S.send ⟨‹_›, ‹_ = Snapshot.index _› ▸ state⟩⟩
  · -- The data is older than the index, but no command lies in between.
    exact ⟨_, run.output (.notice _
      (.later _ _ _ state (Int.le_of_lt ‹_›) (‹∀ a, _ → _ → k.NoCommands a _› _ ‹_› le))),
      (S.learn _).send ⟨Genuine.mono (b := .ofBodyUseSnapshot ⟨_⟩) ‹Offered ..› .inl, .inr rfl⟩⟩

/-- No rule is needed, because the log of the rules includes the compacted entries. -/
theorem SnapshotStore_trimMemory.keeps : Keeps% e time first (SnapshotStore_trimMemory self) h := by
  begin_method
  rename ∀ log', SnapshotOf log' _ → _ => compacted
  exact ⟨_, run, { S with
    rep := compacted _ (‹_ → SnapshotOf _ _› (by omega)) (.inl rfl), base := by dsimp only; omega }⟩
