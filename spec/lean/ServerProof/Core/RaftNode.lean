import ServerProof.Core.Raft
/-! # `RaftNode.java`: after a handler, the journal knows what the rules need to be persisted -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}
variable [Setup] {e : Caller} {k first : Local} {time : Int}

theorem RaftNode_ready.safe {Q action hardState installed log} (rep : HasLog% h log)
    (post : ∀ change committedFrom committed handedOut first outbox, outbox = [] ∧ first = 0 →
      handedOut = max (max h.RaftNode.handedOut h.Log.snapshot.index) h.Raft.commitIndex →
      (0 < h.Raft.logChangedFrom → ∃ entries, change = some ⟨h.Raft.logChangedFrom, entries⟩ ∧
        Segment log (h.Raft.logChangedFrom - 1) entries) →
      Q ⟨action, hardState, installed, change, h.Raft.outbox, committedFrom, committed⟩
        { h with RaftNode.handedOut := handedOut, Raft.logChangedFrom := first, Raft.outbox := outbox }) :
    Safe (RaftNode_ready self action hardState installed) E Q h := by
  have := @size_nil Entry
  execute <;> refine post _ _ _ _ _ _ ⟨‹_›, by omega⟩ (by omega) fun _ => ?_ <;>
    first | exact ⟨_, rfl, ‹_›⟩ | omega

/-- A handler may first replace the log by a snapshot, which makes the server one with property `P`. -/
def Handled (me : Str) (time : Int) (k : Local) (U : Int → Str → Prop) (R : Result)
    (P : Local → Prop) (h h' : Heap) : Prop :=
  ∃ k' log, Stepped me time k' U R { h with Log := log } h' ∧ (k' = k ∧ log = h.Log ∨
    P k' ∧ log.snapshot.index ≠ h.Log.snapshot.index ∧ k'.latest = k.latest ∧
      k'.fence = k.latest.number + 1 ∧ k'.handedOut = max k.handedOut log.snapshot.index)

/-- The journal knows of each write and fence that the rules have asked for since `k`. -/
def JournalCovers (k k' : Local) (journal : Journal_Fields) (handedOut : Int) : Prop :=
  (k'.dirty = k.dirty ∨ journal.isDue) ∧ handedOut = max k'.handedOut k'.commit ∧
  (k'.fence = k.fence ∨ k'.fence = k'.latest.number + 1 ∧ journal.isDue ∧ journal.hasFence)

/-- What `RaftNode.after` adds to a handler. -/
theorem RaftNode_after.summary {Q action handler log} (rep : HasLog% h log)
    (handles : Runs handler (fun _ h' => ∃ log', HasLog% h' log' ∧
      ∀ (r : Ready) journal handedOut first outbox a b c,
      outbox = [] ∧ first = 0 →
      Journaled h'.Journal journal r (Len log) (label h'.Raft.role = "Leader") →
      handedOut = max (max h'.RaftNode.handedOut h'.Log.snapshot.index) h'.Raft.commitIndex →
      (0 < h'.Raft.logChangedFrom → ∃ entries, r.log = some ⟨h'.Raft.logChangedFrom, entries⟩ ∧
        Segment log' (h'.Raft.logChangedFrom - 1) entries) → r.messages = h'.Raft.outbox →
      (r.hardState = none → h'.Raft.currentTerm = h.Raft.currentTerm ∧
        h'.Raft.votedFor = h.Raft.votedFor) →
      (r.snapshot = none ↔ h'.Log.snapshot.index = h.Log.snapshot.index) →
      Q r { h' with
        Journal := journal, RaftNode.handedOut := handedOut, RaftNode.elapsed := a
        RaftNode.aheadSince := b
        Raft.logChangedFrom := first, Raft.outbox := outbox, Raft.heardInTime := c }) h) :
    Runs (RaftNode_after self action handler) Q h := by
  execute
  refine handles.mono ?_
  clear handles
  rintro _ h' ⟨log', rep', post⟩
  execute
  all_goals
    rename Journaled .. => journaled
    rw [is_leader] at journaled
    refine post _ _ _ _ _ _ _ _ ‹_› journaled ‹_› ‹_› rfl ?_ ?_
    · first | exact fun _ => ⟨‹_›, ‹_›⟩ | exact fun is => by cases is
    · first | exact iff_of_true rfl ‹_› | exact iff_of_false (Option.some_ne_none _) ‹_›

theorem RaftNode_after.safe {Q action handler}
    (later : Pause (Safe (RaftNode_after self action handler) E Q h)) :
    Safe (RaftNode_after self action handler) E Q h := later.1

/--
The core's invariant holds again after a handler, and the journal has noticed each write and fence
that its rules need. `base` is the server after any snapshot, and `k'` the one after the handler.
-/
theorem CoreInv.after {Q action handler U R P} (S : CoreInv e h k)
    (handed : k.handedOut = h.RaftNode.handedOut)
    (handles : Runs handler (fun _ => Handled e.me time k U R P h) h)
    (post : ∀ (r : Ready) raft log sets maps node journal base k',
      r.snapshot = none ∧ base = k ∨ ¬ r.snapshot = none ∧ P base → base.rejoining = false →
      Rules (idOf e.me) time base k' → (∀ {f}, base.known f → k'.known f) →
      CoreInv e { h with
        Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node
        Journal := journal } k' →
      (∀ h, FieldsInv e h { base with undecided := U } → FieldsInv e { h with
        Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node
        Journal := journal } k') →
      JournalCovers k k' journal node.handedOut → R k'.term k'.log k'.known k'.matched r.messages →
      Q r { h with
        Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node, Journal := journal }) :
    Pause (Runs (RaftNode_after self action handler) Q h) := by
  refine ⟨RaftNode_after.summary S.rep (handles.mono ?_ fun _ _ => trivial)⟩
  clear handles
  rintro _ h' ⟨base, oldLog,
    @⟨log, first, K, matched, T, counted, result, rep, rfl, frame, config, snapshot⟩, how⟩
  generalize h'.Raft = raft, h'.Log = fields, h'.sets = sets,
    h'.mapsProgress = maps at frame T counted result rep config snapshot
  subst frame
  obtain @⟨dirty, fence, run, member, more, later, changed, persist⟩ := T
  refine ⟨log, rep, fun r journal handedOut _ _ _ _ _ idle ⟨same, hard, reset, kept, entries⟩
    out change messages hardState installed => ?_⟩
  dsimp only at *
  rw [snapshot] at installed out
  have := S.base
  refine post _ _ _ _ _ _ _ base _ ?how member run more
    ⟨rep, config ▸ S.id, S.nodeId, rfl, rfl, rfl, rfl, counted, idle,
      by dsimp only; rw [snapshot]; omega, ?journal, same ▸ S.journal.2⟩
    (fun _ O => ?others) ?noted (messages ▸ result)
  all_goals clear post run
  case how =>
    obtain ⟨rfl, rfl⟩ | ⟨has, moved, -⟩ := how
    · exact .inl ⟨installed.2 rfl, rfl⟩
    · exact .inr ⟨moved ∘ installed.1, has⟩
  case others =>
    exact { O.mono (K := K) more with
      wiped := fun is => by cases member.symm.trans is
      ack := fun a is => (O.ack a is).imp_right (by dsimp only; omega) }
  -- The journal's two goals remain, each without a snapshot (`inl`) and with one (`inr`).
  all_goals obtain ⟨rfl, rfl⟩ | ⟨-, moved, latest, fenced, _⟩ := how
  case journal.inr => exact reset (moved ∘ installed.1) ▸ .empty
  case journal.inl =>
    have := kept (installed.2 rfl)
    obtain ⟨-, rfl⟩ | ⟨pos, agree⟩ := changed
    · exact S.journal.1.mono this
    obtain ⟨_, is, -⟩ := change pos
    exact (S.journal.1.mono this).trans
      (agree.mono (Int.le_sub_one_of_lt (entries _ is (installed.2 rfl)).2.1))
  case noted.inr =>
    have due := hard (.inr (moved ∘ installed.1))
    exact ⟨.inr due.1, by dsimp only; omega,
      .inr ⟨persist.2.2.elim (·.trans (latest ▸ fenced)) (·.1), due⟩⟩
  case noted.inl =>
    have due (is : base.term < raft.currentTerm ∨ base.vote = none ∧ raft.votedFor ≠ none) :=
      hard (.inl fun none => by simp [hardState none, S.term, S.vote] at is)
    refine ⟨persist.2.1.imp_right (·.elim (due · |>.1) fun pos => ?_), by dsimp only; omega,
      persist.2.2.imp_right (.imp_right (·.elim due fun ⟨pos, why⟩ => ?_))⟩
    all_goals
      obtain ⟨_, is, segment⟩ := change pos
      obtain ⟨due, -, fence⟩ := entries _ is (installed.2 rfl)
    · exact due
    · exact ⟨due, fence (why.imp_right (.imp decide_eq_true fun noOp (_ : 0 < size _) =>
        (segment.at raft.logChangedFrom 0 (by dsimp only at *; omega)).noOp.1 noOp))⟩

/-- The state between a call of the core and `Node.afterStep`. -/
inductive MidStep (e : Caller) (time : Int) (first : Local) (R : Result) (sent : List Message)
    (h : Heap) : Prop
  | intro {old k : Local} (run : Rules (idOf e.me) time first k) (core : CoreInv e h k)
    (others : FieldsInv e h k) (noted : JournalCovers old k h.Journal h.RaftNode.handedOut)
    (gated : GateInv h.Disk old.dirty old.fence) (result : R k.term k.log k.known k.matched sent)

/-- A step without a snapshot. `guard` is what `Guard` leaves after the call. -/
theorem CoreInv.step {Q action U R} {handler : Unit → M Unit} (S : CoreInv e h k)
    (run : Rules (idOf e.me) time first k) (guard)
    (others : FieldsInv e { h with Guard := guard } { k with undecided := U })
    (gated : GateInv h.Disk k.dirty k.fence) (handed : k.handedOut = h.RaftNode.handedOut)
    (handles : Runs (handler ()) (fun _ => Stepped e.me time k U R h) h)
    (post : ∀ (r : Ready) raft log sets maps node journal,
      MidStep e time first
        (fun term log K matched out => R term log K matched out ∧ ∀ {f}, k.known f → K f) r.messages
        { h with
          Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node, Journal := journal
          Guard := guard } →
      Q r { h with
        Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node, Journal := journal }) :
    Pause (Runs (RaftNode_after self action (get_RaftNode_raft >>= fun raft =>
      handler raft)) Q h) := by
  refine S.after (time := time) (U := U) (R := R) (P := fun _ => False) handed ?_ ?_
  · execute
    exact handles.mono (fun _ _ stepped => ⟨k, h.Log, stepped, .inl ⟨rfl, rfl⟩⟩) fun _ _ => trivial
  rintro r raft log sets maps node journal base k' (⟨-, rfl⟩ | ⟨-, ⟨⟩⟩)
    - more known core keeps noted result
  exact post _ _ _ _ _ _ _ ⟨run.trans more, { core with }, keeps _ others, noted, gated, result, known⟩

/-- What the kernel's lemmas use at a call of the core. `handles` is the handler's `rules` lemma. -/
theorem KernelInv.step {Q action R} {handler : Unit → M Unit} (S : KernelInv e h k)
    (run : Rules (idOf e.me) time first k)
    (handles : Runs (handler ()) (fun _ => Stepped e.me time k k.undecided R h) h)
    (post : ∀ (r : Ready) raft log sets maps node journal,
      MidStep e time first
        (fun term log K matched out => R term log K matched out ∧ ∀ {f}, k.known f → K f) r.messages
        { h with
          Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node
          Journal := journal } →
      Q r { h with
        Raft := raft, Log := log, sets, mapsProgress := maps, RaftNode := node, Journal := journal }) :
    Pause (Runs (RaftNode_after self action (get_RaftNode_raft >>= fun raft => handler raft)) Q h) :=
  S.toCoreInv.step run h.Guard S.toFieldsInv S.gated S.handedOut.1 handles post
