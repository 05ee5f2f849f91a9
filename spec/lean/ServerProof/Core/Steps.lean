import ServerProof.Invariant.Tactics
/-!
# The rules that one call of the core takes

The rules raise a fence before the change that needs it,
  and Java only after the call. `MustPersist` says
what the journal must then have noticed. `first` is the core's `logChangedFrom`.
-/
namespace Java
open Jdk Tla Tla.Cluster
variable [Setup]

/-- Each write and fence that the rules have asked for since `k` has a cause that Java can see. -/
def MustPersist (k : Local) (term : Int) (vote : Option Str) (role : String) (log : Log) (first : Int)
    (dirty : Bool) (fence : Int) : Prop :=
  let hard := k.term < term ∨ k.vote = none ∧ vote ≠ none
  (k.term = term → vote = none → k.vote = none) ∧ (dirty = k.dirty ∨ hard ∨ 0 < first) ∧
  (fence = k.fence ∨ fence = k.latest.number + 1 ∧
    (hard ∨ 0 < first ∧ (first ≤ Len k.log ∨ role = "Leader" ∧ decode (log first).value = none)))

/-- Rules lead from `k` to these variables. -/
inductive CoreSteps (me : Str) (time : Int) (k : Local) (term : Int) (vote : Option Str)
    (role : String)
    (log : Log) (commit first : Int) (known : Fact → Prop) (matched : Int)
    (undecided : Int → Str → Prop) : Prop
  | intro {dirty fence}
    (run : Rules (idOf me) time k
      { k with term, vote := vote.map idOf, role, log, commit, known, matched, undecided, dirty, fence })
    (member : k.rejoining = false) (more : ∀ {f}, k.known f → known f)
    (later : k.term ≤ term ∧ (term = k.term → k.matched ≤ matched))
    (changed : first = 0 ∧ log = k.log ∨ 0 < first ∧ Agree k.log log (first - 1))
    (persist : MustPersist k term vote role log first dirty fence)

/-- A leader may move its commit index from `old` to `c`. -/
def MayCommit (me : Str) (term : Int) (progress : Str → Option Progress) (log : Log) (old c : Int) :
    Prop := c = old ∨ old < c ∧ c ≤ Len log ∧ (1 ≤ term → termOf log c = term) ∧
  Quorum (RaftMembership!Config log) fun j => j = idOf me ∨ ∃ x, j = idOf x ∧ c ≤ matchOf (progress x)

variable {me : Str} {time term commit first matched u : Int} {k : Local} {vote : Option Str}
  {role : String} {log log' : Log} {K : Fact → Prop} {U : Int → Str → Prop}

theorem CoreSteps.start (member : k.rejoining = false) (is : k.vote = vote.map idOf) :
    CoreSteps me time k k.term vote k.role k.log k.commit 0 k.known k.matched k.undecided :=
  ⟨is ▸ .refl, member, id, by omega, .inl ⟨rfl, rfl⟩, by simp +contextual [is], .inl rfl, .inl rfl⟩

theorem CoreInv.steps {e h} (S : CoreInv e h k) (member : k.rejoining = false) (time) :
    CoreSteps e.me time k h.Raft.currentTerm h.Raft.votedFor
      (label h.Raft.role) k.log h.Raft.commitIndex 0
      k.known k.matched k.undecided := by
  rw [← S.term, ← S.role, ← S.commit]
  exact .start member S.vote

set_option hygiene false in
local macro "begin" : tactic => `(tactic| (
  obtain ⟨run, member, more, later, changed, persist⟩ := T
  have fenced : k.latest.number < k.latest.number + 1 := by omega))

set_option hygiene false in
local macro "must_persist" : tactic => `(tactic| (clear run more; unfold MustPersist at *; grind))

namespace CoreSteps

theorem advance (T : CoreSteps me time k term vote role log commit first K matched U) {progress c}
    (may : MayCommit me term progress log commit c) (leads : role = "Leader")
    (acks : 1 ≤ term ∧ ∀ x, 0 < matchOf (progress x) → K (.ack (idOf x) term (matchOf (progress x)))) :
    CoreSteps me time k term vote role log c first K matched U := by
  obtain rfl | ⟨lt, le, own, quorum⟩ := may
  · exact T
  begin
  refine ⟨run.leader (.commit c ⟨leads, lt, le, own acks.1⟩ (quorum.mono fun j => .imp_right ?_)),
    member, more, later, changed, persist⟩
  rintro ⟨x, rfl, le⟩
  exact Classical.or_iff_not_imp_left.2 fun _ => ⟨_, acks.2 x (by omega), le⟩

theorem accept (T : CoreSteps me time k term vote "Follower" log commit first K matched U) {l c n}
    (sent : K (.entries term l c)) (fits : n ≤ k.handedOut ∨ HasAt log n (termOf l n))
    (range : 0 ≤ n ∧ n ≤ Len l) :
    CoreSteps me time k term vote "Follower" log (max commit (min c n)) first K (max matched n) U := by
  begin
  exact ⟨run.follower (.accept l c n sent ⟨rfl, member⟩ fits range), member, more, by omega,
    changed, persist⟩

variable (T : CoreSteps me time k term vote role log commit 0 K matched U)
include T

theorem sameLog : log = k.log := by
  begin
  exact (changed.resolve_right (by omega)).2

theorem stepDown (may : role = "Leader" → ¬ IsVoter (idOf me) log) :
    CoreSteps me time k term vote "Follower" log commit 0 K matched U := by
  begin
  exact ⟨run.election (.stepDown commit (.inl rfl) (.inr ∘ may)), member, more, later, changed, by
    must_persist⟩

theorem adopt (newer : term < u) : CoreSteps me time k u none "Follower" log commit 0 K 0 U := by
  begin
  exact ⟨(run.fenced.election (.stepDown commit (.inl rfl) fun _ => .inl (Int.le_refl _))).election
    (.adopt u ⟨fenced, ⟨rfl, member⟩, newer⟩), member, more, by omega, changed, by must_persist⟩

theorem follow (current : term ≤ u) (alone : u = term → role ≠ "Leader") :
    ∃ matched, CoreSteps me time k u
      (if term < u then none else vote) "Follower" log commit 0 K matched U := by
  split
  · exact ⟨_, T.adopt ‹_›⟩
  · obtain rfl : u = term := by omega
    exact ⟨_, T.stepDown (alone rfl · |>.elim)⟩

theorem campaign (may : role ≠ "Leader") (free : k.promisedUntil = 0) :
    CoreSteps me time k (term + 1) me "Candidate" log commit 0
      (fun f => K f ∨ f = .vote (idOf me) ⟨term + 1, idOf me, endOf log⟩) 0 U := by
  begin
  exact ⟨run.fenced.election (.campaign ⟨fenced, member, may, free⟩), member, .inl ∘ more, by
    omega, changed,
    by must_persist⟩

theorem grant {x q} (sent : K (.vote (idOf x) ⟨u, idOf x, q⟩)) (free : k.promisedUntil = 0)
    (may : u = term ∧ (vote = none ∨ vote = some x) ∧ endOf log ≼ q) :
    CoreSteps me time k term x role log commit 0 (fun f => K f ∨ f = .vote (idOf me) ⟨term, idOf x, q⟩)
      matched U := by
  begin
  obtain ⟨rfl, rfl | rfl, upToDate⟩ := may
  · exact ⟨run.fenced.election (.vote ⟨u, idOf x, q⟩ sent (.inr ⟨rfl, fenced⟩) ⟨member, rfl,
      upToDate, free⟩),
      member, .inl ∘ more, later, changed, by must_persist⟩
  · exact ⟨run.election (.vote ⟨u, idOf x, q⟩ sent (.inl rfl) ⟨member, rfl, upToDate, free⟩),
      member, .inl ∘ more, later, changed, persist⟩

omit T in
theorem _root_.Java.Spliced.appended {x} (spliced : Spliced log (Len log) [x] log') :
    (0 < Len log' ∧ Agree log log' (Len log' - 1)) ∧ decode (log' (Len log')).value = x.command := by
  have := len_nonneg log
  rw [show Len log' = Len log + 1 from spliced.len]
  exact ⟨⟨by omega, spliced.agree.mono⟩, spliced.lastEntry.command⟩

theorem win (spliced : Spliced log (Len log) [⟨term, [], none⟩] log') (stands : role = "Candidate")
    (quorum : Quorum (RaftMembership!Config log) fun j =>
      ∃ q, K (.vote j ⟨term, idOf me, q⟩) ∧ (k.lostDisks = 0 ∨ q = endOf log)) :
    CoreSteps me time k term vote "Leader" log' commit (Len log') K matched U := by
  obtain rfl := T.sameLog
  begin
  obtain ⟨longer, noOp⟩ := spliced.appended
  exact ⟨spliced.eq_append ▸ run.fenced.election (.win ⟨fenced, stands⟩ quorum), member, more, later,
    .inr longer, persist.1, .inr (.inr longer.1), .inr ⟨rfl, .inr ⟨longer.1, .inr ⟨rfl, noOp⟩⟩⟩⟩

theorem change {next : Voters} (spliced : Spliced log (Len log) [⟨term, [], next⟩] log')
    (among : next.Among Setup.names) (close : Close (RaftMembership!Config log) (configOf next))
    (may : role = "Leader" ∧ RaftMembership!LastConfig log ≤ commit ∧ termOf log commit = term) :
    CoreSteps me time k term vote role log' commit (Len log') K matched U := by
  obtain rfl := T.sameLog
  begin
  obtain ⟨longer, noOp⟩ := spliced.appended
  exact ⟨spliced.eq_append ▸ run.fenced.leader
    (.change (configOf next) ⟨next, among, rfl⟩ close ⟨fenced, may⟩),
    member, more, later, .inr longer, persist.1, .inr (.inr longer.1),
    .inr ⟨rfl, .inr ⟨longer.1, .inr ⟨may.1, noOp⟩⟩⟩⟩

theorem write {value n} (spliced : Spliced log (Len log) [⟨term, value, none⟩] log')
    (fresh : U n value)
    (command : value ≠ []) (leads : role = "Leader") (voter : IsVoter (idOf me) log') :
    CoreSteps me time k term vote role log' commit (Len log') (fun f => K f ∨
      f = .wrote n term (Len log + 1))
      matched fun x c => U x c ∧ x ≠ n := by
  obtain rfl := T.sameLog
  begin
  obtain ⟨longer, -⟩ := spliced.appended
  have is : log' = Tla.Append k.log ⟨term, encode value⟩ := by
    rw [spliced.eq_append, toSpec_eq, Entry.specValue, Entry.command, if_neg command]
    rfl
  subst is
  exact ⟨(run.disk .dirty).leader (.write n value fresh ⟨leads, rfl, voter⟩), member,
    .inl ∘ more, later,
    .inr longer, by must_persist⟩

theorem store {l c n} (sent : K (.entries term l c)) (follows : role = "Follower")
    (fits : n ≤ k.handedOut ∨ HasAt log n (termOf l n))
    (lacks : ¬ HasAt log (n + 1) (termOf l (n + 1)))
    (old : Agree log log' n) (new : ∀ x, n < x → x ≤ Len log' → log' x = l x)
    (range : 0 ≤ n ∧ n < Len log' ∧ Len log' ≤ Len l) :
    CoreSteps me time k term vote role log' commit (n + 1) K matched U := by
  obtain rfl := T.sameLog
  begin
  obtain ⟨a, b, d⟩ := range
  by_cases truncates : n < Len k.log
  · exact ⟨run.fenced.follower (.store l c n log' sent ⟨follows, member⟩ fits lacks old new
      ⟨a, b, d, rfl, fun _ => fenced⟩), member, more, later, .inr ⟨by omega, old.mono⟩, by
        must_persist⟩
  · exact ⟨(run.disk .dirty).follower (.store l c n log' sent ⟨follows, member⟩ fits lacks old new
      ⟨a, b, d, rfl, (truncates · |>.elim)⟩), member, more, later, .inr ⟨by omega, old.mono⟩, by
        must_persist⟩
end CoreSteps

/-- What the kernel needs to know of a handler's term, log, facts, `matched` and messages. -/
abbrev Result := Int → Log → (Fact → Prop) → Int → List Message → Prop

/-- The heap `h'` after a handler that began with `h`. -/
inductive Stepped (me : Str) (time : Int) (k : Local) (U : Int → Str → Prop) (R : Result)
    (h h' : Heap) : Prop
  | intro {log : Log} {first : Int} {K : Fact → Prop} {matched : Int}
    (steps : CoreSteps me time k h'.Raft.currentTerm h'.Raft.votedFor (label h'.Raft.role) log
      h'.Raft.commitIndex first K matched U)
    (counted : Counted K me k.lostDisks h'.Raft.currentTerm log h'.Raft.role h'.sets h'.mapsProgress)
    (result : R h'.Raft.currentTerm log K matched h'.Raft.outbox)
    (rep : HasLog% h' log := by (try dsimp only); with_reducible assumption)
    (changed : h'.Raft.logChangedFrom = first := by first | with_reducible rfl | assumption)
    (frame : h' = { h with
      Raft := h'.Raft, Log := h'.Log, sets := h'.sets, mapsProgress := h'.mapsProgress } ∧
      h'.Raft.config = h.Raft.config ∧ h'.Log.snapshot = h.Log.snapshot := by exact ⟨rfl, rfl, rfl⟩)
