import ServerProof.Invariant.Values
import CoreProof.Shared.Role
/-!
# The facts that packets and counted responses stand for

`K` is the set of facts that a server, or the network, knows.
-/
namespace Java
open Jdk Tla Tla.Cluster
variable [Setup] {K K' : Fact → Prop}

/-- The message describes a committed prefix of its leader's log. -/
def Offered (K : Fact → Prop) (m : InstallSnapshot) : Prop := ∃ source,
  K (.entries m.term source m.leaderCommit) ∧ K (.snapshot m.term m.snapshot.index) ∧
  SnapshotOf source m.snapshot

/-- A leader has admitted this process of the server. -/
def Admitted (K : Fact → Prop) (server rejoinId : Str) (barrier : Int) : Prop :=
  ∃ time term, K (.admitted ⟨idOf server, lossOf server rejoinId, time, term, barrier⟩)

/-- What the packet says is known. -/
def Genuine (K : Fact → Prop) : Body → Prop
  | .ofBodyVote ⟨m, released, _⟩ => (released = true → K (.released (m.term - 1))) ∧
    K (.vote (idOf m.from) ⟨m.term, idOf m.from, m.lastLogTerm, m.lastLogIndex⟩)
  | .ofBodyVoteResponse ⟨m, named⟩ => m.voteGranted = true →
    ∃ q, K (.vote (idOf m.from) ⟨m.term, idOf m.to, q⟩) ∧ ∀ r, named = some r → q = ⟨r.term, r.index⟩
  | .ofBodyAppend ⟨m, _, _⟩ => ∃ source, K (.entries m.term source m.leaderCommit) ∧ SliceOf source m
  | .ofBodyAppendResponse ⟨m, _⟩ => m.success = true → K (.ack (idOf m.from) m.term m.matchIndex)
  | .ofBodyInstall ⟨m, _, name⟩ => Offered K m ∧ K (.state ⟨m.snapshot.index, contents m.from name⟩)
  | .ofBodyUseSnapshot ⟨m⟩ => Offered K m
  | .ofBodyRejoin m => K (.rejoins (idOf m.from) (lossOf m.from m.rejoinId))
  | .ofBodyAdmit m => Admitted K m.to m.rejoinId m.barrier
  | .ofBodyTimeoutNow m => K (.released m.term)
  | .ofBodyConfirm ⟨m⟩ => ∃ i j, K (.asked ⟨i, j, m.term, m.round, m.stamp, m.promise⟩)
  | .ofBodyConfirmResponse ⟨m⟩ =>
    ∃ i j p, K (.confirmed (idOf m.from) ⟨i, j, m.term, m.round, m.stamp, p⟩ m.promise)
  | .ofBodyPreVote _ | .ofBodyPreVoteResponse _ | .ofBodyHasSnapshot _ => True

theorem Genuine.mono {b} (h : Genuine K b) (more : ∀ {f}, K f → K' f) : Genuine K' b := by
  have offered {m} (h : Offered K m) : Offered K' m := h.imp fun _ => .imp more (.imp_left more)
  cases b
  case ofBodyVote => exact ⟨more ∘ h.1, more h.2⟩
  case ofBodyVoteResponse => exact fun yes => (h yes).imp fun _ => .imp_left more
  case ofBodyAppend => exact h.imp fun _ => .imp_left more
  case ofBodyAppendResponse => exact more ∘ h
  case ofBodyInstall => exact ⟨offered h.1, more h.2⟩
  case ofBodyUseSnapshot => exact offered h
  case ofBodyRejoin | ofBodyTimeoutNow => exact more h
  case ofBodyAdmit | ofBodyConfirm => exact h.imp fun _ => .imp fun _ => more
  case ofBodyConfirmResponse => exact h.imp fun _ => .imp fun _ => .imp fun _ => more
  all_goals trivial

/-- What `Guard` has heard from server `x` is backed by its responses. -/
def HeardInv (K : Fact → Prop) (x : Str) (term : Int) (heard : Heard) : Prop :=
  (heard.round ≤ 0 ∨ ∃ c p, K (.confirmed (idOf x) c p) ∧ c.term = term ∧ heard.round ≤ c.round) ∧
  (heard.until ≤ 0 ∨ ∃ c p, K (.confirmed (idOf x) c p) ∧ c.term = term ∧ heard.until ≤ c.stamp + p)

/-- What a candidate or a leader has counted is known. -/
def Counted (K : Fact → Prop) (me : Str) (lost term : Int) (log : Log) (role : Role)
    (sets : Store (List Str)) (maps : Store (Str → Option Progress)) : Prop :=
  (label role = "Candidate" → role.asCandidate.votesGranted ≠ role.asCandidate.votesRefused ∧
    ∀ x ∈ sets.cells role.asCandidate.votesGranted,
      ∃ q, K (.vote (idOf x) ⟨term, idOf me, q⟩) ∧ (lost = 0 ∨ q = endOf log)) ∧
  (label role = "Leader" → 1 ≤ term ∧ ∀ x, 0 < matchOf (maps.cells role.asLeader.progress x) →
    K (.ack (idOf x) term (matchOf (maps.cells role.asLeader.progress x))))

theorem Counted.mono {me lost term log role sets maps} (h : Counted K me lost term log role sets maps)
    (more : ∀ {f}, K f → K' f) : Counted K' me lost term log role sets maps :=
  ⟨fun is => ⟨(h.1 is).1, fun x mem => ((h.1 is).2 x mem).imp fun _ => .imp_left more⟩,
    fun is => ⟨(h.2 is).1, fun x => more ∘ (h.2 is).2 x⟩⟩

theorem Counted.follower {me lost term log x sets maps} :
    Counted K me lost term log (.ofFollower x) sets maps := by simp [Counted]
