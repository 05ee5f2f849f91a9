import ServerProof.Core.Handlers
import ServerProof.Core.RaftNode
/-! # `Guard.java`: promises not to vote, leases and ReadIndex quorums -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

attribute [local simp] Message.isRequestVote Message.isRequestVoteResponse Message.isAppendEntries
  Message.isAppendEntriesResponse

theorem Guard_mayVote.safe {Q term released now}
    (yes : (now < h.Guard.promisedUntil →
      released = true ∧ 0 < h.Guard.promisedTerm ∧ term - 1 = h.Guard.promisedTerm) → Q true h)
    (no : Q false h) : Safe (Guard_mayVote self term released now) E Q h := by
  have post (b : Bool) (is : b → _) : Q b h := match b with | true => yes (is rfl) | false => no
  execute <;> apply post <;> clear post yes no <;> grind

/-- What `heardFrom` returns. -/
def heardIn (term : Int) (last : Option Heard) : Heard :=
  (last.filter (·.term = term)).getD ⟨0, 0, 0⟩

theorem Guard_heardFrom.safe {Q x}
    (post : Q (heardIn h.Raft.currentTerm (h.mapsHeard.cells h.Guard.heard x)) h) :
    Safe (Guard_heardFrom self x) E Q h := by
  execute <;> grind [heardIn]

/-- The promise `n` is no longer than either side allows, and does not replace one of another term. -/
theorem Guard_confirm.safe {Q longest now} {m : Confirm} (other : Q none h)
    (post : ∀ n term time, (facts : m.term = h.Raft.currentTerm ∧
      (n ≤ 0 ∨ n ≤ m.promise ∧ n ≤ longest ∧
        (now < h.Guard.promisedUntil → h.Guard.promisedTerm = m.term)) ∧
      term = (if 0 < n then m.term else h.Guard.promisedTerm) ∧
      time = (if 0 < n then max h.Guard.promisedUntil (now + n) else h.Guard.promisedUntil)) →
      Q (some ⟨m.term, h.RaftNode.config.id, m.from, m.round, m.stamp, n⟩)
        { h with Guard.promisedTerm := term, Guard.promisedUntil := time }) :
    Safe (Guard_confirm self m longest now) E Q h := by
  execute <;> first
    | exact other
    | exact post _ _ _ (by omega)
    | exact post _ h.Guard.promisedTerm h.Guard.promisedUntil (by omega)

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-! ## Elections -/

/-- `Guard` ends the promise after the call, and the rules before it. -/
theorem KernelInv.guarded {Q action R} (handler : Unit → M Unit) (S : KernelInv e h k)
    (run : Rules (idOf e.me) time first k) (ahead)
    (may : h.LeaseClock.lastRead < h.Guard.promisedUntil → 0 < h.Guard.promisedTerm ∧
      k.known (.released h.Guard.promisedTerm))
    (handles : CoreInv e { h with RaftNode.aheadSince := ahead } { k with promisedUntil := 0 } →
      Runs (handler ())
        (fun _ => Stepped e.me time { k with promisedUntil := 0 } k.undecided R
          { h with RaftNode.aheadSince := ahead })
        { h with RaftNode.aheadSince := ahead })
    (post : ∀ (r : Ready) (h' : Heap), MidStep e time first
        (fun term log K matched out => R term log K matched out ∧ ∀ {f}, k.known f → K f) r.messages
          { h' with Guard.promisedUntil := 0 } → Q r h') :
    Pause (Runs (RaftNode_after self action (get_RaftNode_raft >>= fun raft => handler raft)) Q
      { h with RaftNode.aheadSince := ahead }) :=
  have core : CoreInv e { h with RaftNode.aheadSince := ahead } { k with promisedUntil := 0 } :=
    { S.toCoreInv with }
  core.step (U := k.undecided) (run.election (.endPromise (by heap)))
    { h.Guard with promisedUntil := 0 } { S.toFieldsInv with promisedUntil := rfl }
    S.gated S.handedOut.1 (handles core) fun _ _ _ _ _ _ _ mid => post _ _ mid

theorem Guard_stand.safe {Q released now} (S : KernelInv e h k)
    (run : Rules (idOf e.me) time first k) (member : h.Node.rejoinId = none)
    (pre : now = h.LeaseClock.lastRead ∧ (released = true → k.known (.released h.Raft.currentTerm)))
    (post : ∀ (r : Ready) h',
      MidStep e time first (fun term _ K _ _ => (term = h.Raft.currentTerm + 1 ∧
        K (.vote (idOf e.me) ⟨term, idOf e.me, endOf k.log⟩)) ∧ ∀ {f}, k.known f → K f)
        r.messages h' → Q r h') :
    Runs (Guard_stand self released now) Q h := by
  obtain ⟨rfl, sent⟩ := pre
  have lambda (f : Unit → M Unit) (x) : f x = get_RaftNode_raft >>= fun raft => f raft := rfl
  execute
  rename _ < h.Guard.promisedUntil → _ => may
  rw [lambda Raft_startElection]
  refine S.guarded Raft_startElection run h.RaftNode.aheadSince
    (fun bound => ⟨(may bound).2.1, by simpa [← (may bound).2.2] using sent (may bound).1⟩)
    (fun core => Raft_startElection.rules core (S.member member) rfl) fun _ _ mid => ?_
  execute
  exact post _ _ mid

theorem Guard_vote.safe {Q released now m} (S : KernelInv e h k)
    (run : Rules (idOf e.me) time first k) (member : h.Node.rejoinId = none)
    (pre : now = h.LeaseClock.lastRead ∧ Genuine k.known (.ofBodyVote ⟨m, released, true⟩))
    (post : ∀ (r : Ready) h', MidStep e time first (fun term _ K _ out =>
      (∃ yes, out = [.ofRequestVoteResponse ⟨term, e.me, m.from, yes⟩] ∧
      (yes = true → K (.vote (idOf e.me) ⟨term, idOf m.from, m.lastLogTerm, m.lastLogIndex⟩))) ∧
      ∀ {f}, k.known f → K f)
      r.messages h' → Q r h') : Runs (Guard_vote self m released now) Q h := by
  obtain ⟨rfl, sent⟩ := pre
  have rep := S.rep
  execute
  all_goals
    rename _ < h.Guard.promisedUntil → _ => may
    refine S.guarded (Raft_handleRequestVote · m) run _
      (fun bound => ⟨(may bound).2.1, (may bound).2.2 ▸ sent.1 (may bound).1⟩)
      (fun core => Raft_handleRequestVote.rules core (S.member member) rfl sent.2) fun _ _ mid => ?_
    execute
    exact post _ _ mid

/-! ## Reads -/

theorem KernelInv.heardInv (S : KernelInv e h k) (x) :
    HeardInv k.known x k.term (heardIn h.Raft.currentTerm (h.mapsHeard.cells h.Guard.heard x)) := by
  unfold heardIn
  cases is : Option.filter _ (h.mapsHeard.cells h.Guard.heard x)
  · exact ⟨.inl (Int.le_refl _), .inl (Int.le_refl _)⟩
  · obtain ⟨is, term⟩ := Option.filter_eq_some_iff.1 is
    exact (of_decide_eq_true term).trans S.term.symm ▸ S.heard x _ is

theorem Guard_knowsCommitted.safe {Q} (S : KernelInv e h k)
    (yes : (IsOpen h.Disk → k.Current) → Q true h) (no : Q false h) :
    Safe (Guard_knowsCommitted self) E Q h := by
  have post (b : Bool) (is : b → _) : Q b h := match b with | true => yes (is rfl) | false => no
  have rep := S.rep
  execute
  · refine post _ fun own isOpen => ?_
    have := of_decide_eq_true own
    have := S.term ▸ (S.counted.2 ‹_›).1
    have := S.caughtUp isOpen
    have := S.handedOut.2
    exact ⟨S.isOpen isOpen, by heap, by heap, by omega⟩
  · exact no

/-- A lease is a quorum of promises in this term that outlast the present by more than the drift. -/
theorem Guard_holdsLease.safe {Q drift now} (S : KernelInv e h k)
    (yes : (IsOpen h.Disk → k.Current) → k.releasedTerm ≠ k.term →
      k.HasQuorum (fun j => j = idOf e.me ∨ now + drift + 2 ≤ 0 ∨
        ∃ c p, k.known (.confirmed j c p) ∧ c.term = k.term ∧ now + drift + 2 ≤ c.stamp + p) →
        Q true h)
    (no : Q false h) : Safe (Guard_holdsLease self drift now) E Q h := by
  execute <;> try with_reducible exact no
  refine ⟨fun x => if x = h.RaftNode.config.id then now + drift + 2
    else (heardIn h.Raft.currentTerm (h.mapsHeard.cells h.Guard.heard x)).until, fun x => ?_,
      fun index majority => ?_⟩
  · execute <;> simp only [*, if_true, if_false, and_self]
  execute
  by_cases enough : index ≥ now + drift + 2
  case neg => rwa [decide_eq_false enough]
  rw [decide_eq_true enough]
  refine yes ‹_› (by heap) (S.rep.voters.quorum majority fun x le => ?_)
  replace le := of_decide_eq_true le
  dsimp only at le
  split at le
  · exact .inl (congrArg idOf (Eq.trans ‹_› S.nodeId))
  · exact .inr ((S.heardInv x).2.imp (by omega) (.imp fun _ => .imp fun _ => .imp_right (by omega)))

/-- A round is confirmed once a quorum has answered it, or a later one of the same term. -/
theorem Guard_isConfirmed.safe {Q} {r : Round} (S : KernelInv e h k)
    (yes : k.Leads → r.term = k.term → k.HasQuorum (fun j => j = idOf e.me ∨ r.number ≤ 0 ∨
        ∃ c p, k.known (.confirmed j c p) ∧ c.term = k.term ∧ r.number ≤ c.round) → Q true h)
    (no : Q false h) : Safe (Guard_isConfirmed self r) E Q h := by
  execute <;> try with_reducible exact no
  refine ⟨fun x => if x = h.RaftNode.config.id then r.number
    else (heardIn h.Raft.currentTerm (h.mapsHeard.cells h.Guard.heard x)).round, fun x => ?_,
      fun index majority => ?_⟩
  · execute <;> simp only [*, if_true, if_false, and_self]
  execute
  by_cases enough : index ≥ r.number
  case neg => rwa [decide_eq_false enough]
  rw [decide_eq_true enough]
  refine yes (by heap) (by heap) (S.rep.voters.quorum majority fun x le => ?_)
  replace le := of_decide_eq_true le
  dsimp only at le
  split at le
  · exact .inl (congrArg idOf (Eq.trans ‹_› S.nodeId))
  · exact .inr ((S.heardInv x).1.imp (by omega) (.imp fun _ => .imp fun _ => .imp_right (by omega)))
