import ServerProof.Simulation.Moves
/-!
# How a server relates to a world of `ClusterProof`

A server's *cutoff* is the number of the last Save that will be durable at its next crash. For each
choice of cutoffs there is a world. While a server's fence is within its cutoff, it is `tracked`:
the world follows it. After that it is `volatile`: the crash will undo what it does, and return it
to the state that the world still has.

Throughout, `s` and `a` are the world's `saved` and `applied` of the server.
-/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

/-- The tasks keep the state machine correct, and take it to index `n`. -/
def ValidTasks (w : World) (n : Int) (m : Machine Cmd) : List (App.Task Cmd) → Prop
  | [] => m.index ≤ n ∧ ValidState w ⟨n, m.commands⟩
  | task :: rest => ValidState w (m.after task) ∧ m.index ≤ (m.after task).index ∧
    (∀ x ∈ task.answers, ValidAnswer w m.index x) ∧ ValidTasks w n (m.after task) rest

/-- The snapshot is correct, and covers only entries up to `a`. -/
def ValidSnapshot (w : World) (a : Int) (x : Stored) : Prop :=
  x.index ≤ a ∧ OnlyNoOps w x.lastCommand x.index ∧ ∀ data, x.data = some data →
    ValidState w ⟨x.index, data⟩

abbrev indexOr (m : Option (Machine Cmd)) (n : Int) : Int := (m.map (·.index)).getD n

/-- The log is on every disk that the fence lets the server restart from, up to here. -/
def Local.stable (k : Local) : Int :=
  if k.fence ≤ k.durable then k.durableIndex
  else if k.fence ≤ k.latest.number then Len k.latest.log else Len k.log

/-- Saves are numbered in order, and at most one is in flight. -/
def SaveOrder (k : Local) : Prop :=
  0 ≤ k.durable ∧ k.durable ≤ k.disk.number ∧ k.disk.number ≤ k.latest.number ∧
  k.latest.number ≤ k.durable + 1 ∧ k.fence ≤ k.required ∧
  (k.disk.number = k.latest.number → k.disk = k.latest) ∧
  (k.durable = k.latest.number → k.durableIndex = Len k.latest.log)

theorem SaveOrder.durable_le_disk (N : SaveOrder k) : k.durable ≤ k.disk.number := N.2.1
theorem SaveOrder.disk_le_latest (N : SaveOrder k) : k.disk.number ≤ k.latest.number := N.2.2.1
theorem SaveOrder.idle (N : SaveOrder k) : k.disk.number = k.latest.number → k.disk = k.latest :=
  N.2.2.2.2.2.1

/-- What holds whatever the cutoff: all that may still reach the application is correct. -/
structure OutputInv (X : Context) (w : World) (i : ServerId) (a : Int) (k : Local) : Prop where
  numbers : SaveOrder k
  lease : X.duration i = k.duration ∧ ValidLease i k.duration k.drift
  order : 0 ≤ k.applied ∧ k.applied ≤ indexOr k.restore k.applied ∧
    indexOr k.restore k.applied ≤ k.durableCommit ∧ k.durableCommit ≤ k.handedOut ∧
    k.durableCommit ≤ a ∧ k.durableCommit ≤ Len w.chosen
  restore : ∀ m, k.restore = some m → ValidState w m
  due : Span w.chosen (indexOr k.restore k.applied) k.durableCommit k.entries
  answers : ∀ x, k.answers x → ValidAnswer w k.durableCommit x
  undecided : ∀ n c, k.undecided n c → X.owner n = i ∧ ⟨n, encode c⟩ ∈ w.writes
  todo : ValidTasks w k.applied k.app.machine k.app.todo
  machine : k.app.machine ∈ k.app.past
  past : ∀ m ∈ k.app.past, ValidState w m ∧ m.index ≤ a
  delivered : ∀ x ∈ k.app.answers, ValidAnswer w k.app.machine.index x

/-- The variables that the world shares even with a volatile server. -/
structure SharedVars (w : World) (i : ServerId) (a : Int) (k : Local) : Prop where
  applied : w.applied i = a
  start : w.start i = k.lostDisks
  pending : ∀ n c, k.undecided n c → n ∈ w.pending

/-- The world's variables of server `i` are those of `k`. -/
structure SameVars (w : World) (i : ServerId) (s a : Int) (k : Local) :
    Prop extends SharedVars w i a k where
  term : w.currentTerm i = k.term
  vote : w.votedFor i = k.vote
  role : w.role i = k.role
  log : w.log i = k.log
  commit : w.commitIndex i = k.commit
  saved : w.saved i = s
  rejoining : w.isRejoining i = k.rejoining
  promisedTerm : w.promisedTerm i = k.promisedTerm
  promisedUntil : w.promisedUntil i = k.promisedUntil
  round : w.round i = k.round
  releasedTerm : w.releasedTerm i = k.releasedTerm
  longest : w.longest i = k.promise
  clock : w.clock i = k.now
  earlier : w.earlier i = k.origin

/-- If the image includes the last fence, it has the server's state and a prefix of its log. -/
def Reflects (k : Local) (d : Image) : Prop := k.fence ≤ d.number →
  d.term = k.term ∧ d.vote = k.vote ∧ d.promise = k.promise ∧ k.stable ≤ Len d.log ∧
  Len d.log ≤ Len k.log ∧ ∀ n, 1 ≤ n → n ≤ Len d.log → d.log n = k.log n

/-- A disk that has the fence lacks only some last entries. -/
def OnDisk (s : Int) (k : Local) : Prop :=
  s ≤ k.stable ∧ k.stable ≤ Len k.log ∧ (k.dirty = false → Len k.latest.log = Len k.log) ∧
  Reflects k k.disk ∧ Reflects k k.latest

/-- What holds only of a tracked server. -/
structure Tracked (w : World) (i : ServerId) (s a : Int) (k : Local) : Prop where
  disk : OnDisk s k
  /-- A leader's unsaved entries are of its own term, and it has some only if it votes. -/
  own : k.Leads → (∀ n, k.stable ≤ n → n ≤ Len k.log → termAt k.log n = k.term) ∧
    (¬ IsVoter i k.log → k.stable = Len k.log)
  commit : k.Leads → k.commit ≤ a ∨ termAt k.log k.commit = k.term
  handedOut : k.handedOut ≤ max k.commit a
  empty : k.rejoining = true → k.latest.number = 0
  snapshots : ValidSnapshot w a k.snapshot ∧ ValidSnapshot w a k.latest.snapshot ∧
    ValidSnapshot w a k.disk.snapshot
  pendingRestore : ∀ m, k.pendingRestore = some m →
    ValidState w m ∧ k.durableCommit ≤ m.index ∧ m.index ≤ k.handedOut ∧ m.index ≤ a
  known : ∀ f, k.known f → Holds w f
  matched : 0 < k.matched → k.Follows ∧
    ∃ e, InTerm w.tree k.term e ∧ e.index = k.matched ∧ w.tree.has (endOf k.log) e
  rounds : ∀ t number n id, k.rounds t number n id → ∃ r ∈ w.rounds, id ∈ w.reads ∧
    r.leader = i ∧ r.term = t ∧ r.number = number ∧ r.index ≤ min n k.durableCommit ∧ id ≤ r.invoked
  promise : k.promisedUntil ≤ max k.oldPromise (k.now + k.duration)

/-- The world's server can crash, and restart from this disk. -/
def Recovers (w : World) (i : ServerId) (d : Image) : Prop :=
  ValidSnapshot w (w.applied i) d.snapshot ∧ w.isRejoining i = false ∧ w.currentTerm i = d.term ∧
  w.votedFor i = d.vote ∧ w.longest i = d.promise ∧ w.saved i ≤ Len d.log ∧
  Agree d.log (w.log i) (Len d.log)

namespace Recovers
variable {d : Image} (R : Recovers w i d)
include R

theorem snapshot : ValidSnapshot w (w.applied i) d.snapshot := R.1
theorem member : w.isRejoining i = false := R.2.1
theorem term : w.currentTerm i = d.term := R.2.2.1
theorem promise : w.longest i = d.promise := R.2.2.2.2.1
theorem saved : w.saved i ≤ Len d.log := R.2.2.2.2.2.1
theorem agree : Agree d.log (w.log i) (Len d.log) := R.2.2.2.2.2.2
end Recovers

/-- The world can restart the server from the Save at its cutoff. -/
def Recoverable (cutoff : Int) (w : World) (i : ServerId) (k : Local) : Prop :=
  ∀ d, d = k.disk ∨ d = k.latest → d.number = cutoff → 0 < cutoff → Recovers w i d

/-- The simulation relation for one server. -/
inductive Related (X : Context) (cutoff : Int) (w : World) (i : ServerId) (k : Local) : Prop
  | tracked {s a : Int} : k.fence ≤ cutoff → OutputInv X w i a k → SameVars w i s a k →
    Tracked w i s a k → Related X cutoff w i k
  | volatile {a : Int} : cutoff < k.fence → OutputInv X w i a k → SharedVars w i a k →
    Recoverable cutoff w i k → Related X cutoff w i k

/-! ## Later worlds -/

theorem ValidTasks.ext {m todo} (h : ValidTasks w n m todo) (e : Extended w w') :
    ValidTasks w' n m todo := by
  induction todo generalizing m with
  | nil => exact ⟨h.1, e.good h.2⟩
  | cons _ _ ih => exact ⟨e.good h.1, h.2.1, fun x mem => e.right (h.2.2.1 x mem), ih h.2.2.2⟩

theorem Span.congr {list} (h : Span l a b list) (same : ∀ n, a < n → n ≤ b → l n = l' n) :
    Span l' a b list :=
  ⟨h.1, fun n lt => by rw [h.2 n lt, same _ (by omega) (by have := h.1; omega)]⟩

theorem ValidSnapshot.ext {x} (h : ValidSnapshot w a x) (e : Extended w w') (le : a ≤ a') :
    ValidSnapshot w' a' x :=
  ⟨Int.le_trans h.1 le, e.noOps h.2.1, fun data is => e.good (h.2.2 data is)⟩

theorem OutputInv.ext (B : OutputInv X w i a k) (e : Extended w w')
    (le : a ≤ a' := by exact Int.le_refl _) :
    OutputInv X w' i a' k :=
  have := B.order
  have := e.longer
  { B with
    order := by omega
    restore := fun m is => e.good (B.restore m is)
    due := B.due.congr fun n _ _ => e.chosen n (by omega) (by omega)
    answers := fun x h => e.right (B.answers x h)
    undecided := fun n c h => (B.undecided n c h).imp_right e.writes
    todo := B.todo.ext e
    past := fun m h => (B.past m h).imp e.good (Int.le_trans · le)
    delivered := fun x h => e.right (B.delivered x h) }

theorem Extended.inTerm (e : Extended w w') {u p} (h : InTerm w.tree u p) : InTerm w'.tree u p :=
  h.imp fun _ => .imp_right e.has

theorem Tracked.raise (L : Tracked w i s a k) (e : Extended w w') (le : a ≤ a') :
    Tracked w' i s a' k :=
  { L with
    commit := fun h => (L.commit h).imp_left (Int.le_trans · le)
    handedOut := by have := L.handedOut; omega
    snapshots := L.snapshots.imp (·.ext e le) (.imp (·.ext e le) (·.ext e le))
    pendingRestore := fun m h => (L.pendingRestore m h).imp e.good (by omega)
    known := fun f h => e.holds (L.known f h)
    matched := fun h => (L.matched h).imp_right (.imp fun _ => .imp e.inTerm (.imp_right e.has))
    rounds := fun t number n id h => (L.rounds t number n id h).imp fun _ =>
      .imp e.rounds (.imp_left (e.holds (f := .read id))) }

theorem Tracked.ext (L : Tracked w i s a k) (e : Extended w w') :
    Tracked w' i s a k := L.raise e (Int.le_refl _)

theorem Tracked.learn (L : Tracked w i s a k) {f} (h : Holds w f) : ∀ g, k.learn f g → Holds w g :=
  fun g known => known.elim (L.known g) (· ▸ h)

theorem Related.base (C : Related X cutoff w i k) :
    OutputInv X w i (w.applied i) k ∧ SharedVars w i (w.applied i) k := by
  rcases C with ⟨_, B, ⟨M⟩⟩ | ⟨_, B, M⟩ <;> exact M.applied ▸ ⟨B, M⟩

/-- Tracked or not, the server can restart in the world from the Save at its cutoff. -/
theorem Related.recoverable (C : Related X cutoff w i k) : Recoverable cutoff w i k := by
  rcases C with ⟨tracked, B, A, L⟩ | ⟨_, _, _, F⟩
  case volatile => exact F
  intro d is number pos
  obtain ⟨saved, -, -, disk, latest⟩ := L.disk
  have := B.numbers.disk_le_latest
  have active : k.rejoining = false := by have := L.empty; grind
  have reflects : Reflects k d := by rcases is with rfl | rfl <;> assumption
  obtain ⟨term, vote, promise, _, le, same⟩ := reflects (by omega)
  rw [Recovers, A.applied, A.rejoining, A.term, A.vote, A.longest, A.saved, A.log]
  exact ⟨is.elim (· ▸ L.snapshots.2.2) (· ▸ L.snapshots.2.1), active, term.symm, vote.symm,
    promise.symm, by omega, Int.le_refl _, le, same⟩

/-- Other servers and clients do not disturb a server. -/
theorem Related.other {X' : Context} (C : Related X cutoff w i k) (e : Extended w w')
    (same : view w' i = view w i)
    (duration : X'.duration i = X.duration i)
    (pending : ∀ n c, k.undecided n c → X.owner n = i → n ∈ w.pending →
      X'.owner n = i ∧ n ∈ w'.pending) : Related X' cutoff w' i k := by
  simp only [Prod.mk.injEq] at same
  have kept n c h := pending n c h (C.base.1.undecided n c h).1 (C.base.2.pending n c h)
  have base {a} (B : OutputInv X w' i a k) : OutputInv X' w' i a k :=
    { B with
      lease := duration ▸ B.lease
      undecided := fun n c h => ⟨(kept n c h).1, (B.undecided n c h).2⟩ }
  have mine {a} (M : SharedVars w i a k) : SharedVars w' i a k :=
    ⟨by simp only [same, M.applied], by simp only [same, M.start], fun n c h => (kept n c h).2⟩
  rcases C with @⟨s, _, tracked, B, A, L⟩ | ⟨volatile, B, M, F⟩
  · refine .tracked tracked (base (B.ext e)) ?_ (L.ext e)
    cases A
    constructor <;> first | exact mine ‹_› | (simp only [same]; assumption)
  · refine .volatile volatile (base (B.ext e)) (mine M) fun d is number pos => ?_
    simp only [Recovers, same]
    exact (F d is number pos).imp_left (·.ext e (Int.le_refl _))
