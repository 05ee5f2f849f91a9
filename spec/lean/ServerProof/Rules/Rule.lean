import ServerProof.Rules.Local
/-!
# The rules of a server

Each rule reads and changes one server only, and acts at once, as the real server does: a crash
may undo it later. `i` is the server, `k` its state, and `time` the true reading of its clock.
-/
namespace Tla.Cluster
open App
variable [Constants] [Setting]

/-- Writes and fences. -/
inductive DiskRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | dirty : DiskRule i time k { k with dirty := true }
  | fence : DiskRule i time k { k with fence := k.required }
  | issue (may : k.dirty = true ∧ k.latest.number ≤ k.durable ∧ k.rejoining = false) :
    DiskRule i time k { k with latest := k.image, dirty := false }
  | flush : DiskRule i time k { k with disk := k.latest }
  | saved (may : k.disk.number = k.latest.number) :
    DiskRule i time k { k with durable := k.latest.number, durableIndex := Len k.latest.log }

/-- Terms, votes and roles. -/
inductive ElectionRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | stepDown c (commit : c = k.commit ∨ c = 0 ∧ k.required ≤ k.fence)
      (may : k.Leads → k.required ≤ k.fence ∨ ¬ IsVoter i k.log) :
    ElectionRule i time k { k with role := "Follower", commit := c }
  | adopt u (may : k.Fenced ∧ k.Follows ∧ k.term < u) :
    ElectionRule i time k { k with term := u, vote := none, matched := 0 }
  | endPromise
      (may : k.now < k.promisedUntil → 0 < k.promisedTerm ∧ k.known (.released k.promisedTerm)) :
    ElectionRule i time k { k with promisedUntil := 0 }
  | campaign (may : k.Fenced ∧ k.rejoining = false ∧ ¬ k.Leads ∧ k.promisedUntil = 0) :
    ElectionRule i time k { k with
      role := "Candidate", term := k.term + 1, vote := some i, matched := 0
      known := k.learn (.vote i ⟨k.term + 1, i, endOf k.log⟩) }
  | vote r (sent : k.known (.vote r.from r))
      (free : k.vote = some r.from ∨ k.vote = none ∧ k.Fenced)
      (may : k.rejoining = false ∧ r.term = k.term ∧ endOf k.log ≼ r.last ∧ k.promisedUntil = 0) :
    ElectionRule i time k { k with vote := some r.from, known := k.learn (.vote i r) }
  | win (may : k.Fenced ∧ k.role = "Candidate")
      (quorum : k.HasQuorum fun j =>
        ∃ q, k.known (.vote j ⟨k.term, i, q⟩) ∧ (k.lostDisks = 0 ∨ q = endOf k.log)) :
    ElectionRule i time k { k with role := "Leader", log := Append k.log ⟨k.term, NoOp⟩ }

/-- A leader appends, commits, and admits servers that have lost their disks. -/
inductive LeaderRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | write id c (fresh : k.undecided id c)
      (may : k.Leads ∧ k.dirty = true ∧ IsVoter i (Append k.log ⟨k.term, encode c⟩)) :
    LeaderRule i time k { k with
      log := Append k.log ⟨k.term, encode c⟩, undecided := fun n c => k.undecided n c ∧ n ≠ id
      known := k.learn (.wrote id k.term (Len k.log + 1)) }
  | change config (valid : config ∈ Configurations)
      (close : Close (RaftMembership!Config k.log) config)
      (may : k.Fenced ∧ k.Leads ∧ RaftMembership!LastConfig k.log ≤ k.commit ∧
        termAt k.log k.commit = k.term) :
    LeaderRule i time k { k with log := Append k.log ⟨k.term, .of config⟩ }
  | commit c (may : k.Leads ∧ k.commit < c ∧ HasAt k.log c k.term)
      (quorum : k.HasQuorum fun j => j = i ∨ c ≤ 0 ∨ ∃ n, k.known (.ack j k.term n) ∧ c ≤ n) :
    LeaderRule i time k { k with commit := c }
  | barrier j n (sent : k.known (.rejoins j n)) (may : k.Leads) :
    LeaderRule i time k { k with
      known := k.learn (.barrier ⟨j, n, k.now + k.duration, k.term, Len k.log + 1⟩) }
  | grant b (noted : k.known (.barrier b))
      (may : k.Leads ∧ b.at.term = k.term ∧ b.at.index ≤ k.durableCommit ∧ b.until ≤ k.now) :
    LeaderRule i time k { k with known := k.learn (.admitted b) }

/-- A follower copies the leader's log `l`, and acknowledges it. -/
inductive FollowerRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | store l c n l' (sent : k.known (.entries k.term l c)) (follows : k.Follows)
      (fits : k.Fits l n) (lacks : ¬ HasAt k.log (n + 1) (termAt l (n + 1)))
      (old : Agree k.log l' n) (new : ∀ x, n < x → x ≤ Len l' → l' x = l x)
      (may : 0 ≤ n ∧ n < Len l' ∧ Len l' ≤ Len l ∧ k.dirty = true ∧ (n < Len k.log → k.Fenced)) :
    FollowerRule i time k { k with log := l' }
  | install u l c l' data (sent : k.known (.entries u l c)) (part : Agree l l' (Len l'))
      (done : k.known (.snapshot u (Len l'))) (state : k.known (.state ⟨Len l', data⟩))
      (lacks : ¬ HasAt k.log (Len l') (termAt l (Len l'))) (may : k.Fenced ∧ k.role = "Follower")
      v (member : k.rejoining = false ∧ u = k.term ∧ v = k.vote ∨ k.rejoining = true ∧ v = none ∧
        ∃ b, k.known (.admitted b) ∧ b.for = i ∧ b.start = k.lostDisks ∧ b.at.index ≤ Len l') :
    FollowerRule i time k { k with
      rejoining := false, term := u, vote := v, log := l', handedOut := max k.handedOut (Len l')
      snapshot := ⟨Len l', Len l', data⟩, pendingRestore := some ⟨Len l', data⟩ }
  | accept l c n (sent : k.known (.entries k.term l c)) (follows : k.Follows) (fits : k.Fits l n)
      (may : 0 ≤ n ∧ n ≤ Len l) :
    FollowerRule i time k { k with matched := max k.matched n, commit := max k.commit (min c n) }
  | ack n (may : k.Open ∧ n ≤ k.matched ∧ n ≤ k.durableIndex) :
    FollowerRule i time k { k with known := k.learn (.ack i k.term n) }

/-- ReadIndex rounds and leases. -/
inductive ReadRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | clock now p (may : k.now ≤ now ∧ k.origin + now ≤ time ∧ k.duration ≤ p ∧
        (now < k.oldPromise → k.oldPromise ≤ p) ∧ (p = k.promise ∨ k.Fenced)) :
    ReadRule i time k { k with now, promise := p }
  | ask j (may : k.Leads) :
    ReadRule i time k { k with known := k.learn (.asked ⟨i, j, k.term, k.round, k.now, k.duration⟩) }
  | confirm c n (sent : k.known (.asked c))
      (may : c.term = k.term ∧ (n ≤ 0 ∨ n ≤ c.promise ∧ n ≤ k.duration ∧ n ≤ k.promise ∧
        k.origin + k.now = time ∧ (k.now < k.promisedUntil → k.promisedTerm = c.term))) :
    ReadRule i time k { k with
      promisedTerm := if 0 < n then c.term else k.promisedTerm
      promisedUntil := if 0 < n then max k.promisedUntil (k.now + n) else k.promisedUntil
      known := k.learn (.confirmed i c n) }
  | beginRound (may : k.Current) :
    ReadRule i time k { k with
      round := k.round + 1
      rounds := fun t number n id => k.rounds t number n id ∨
        t = k.term ∧ number = k.round + 1 ∧ n = k.commit ∧ k.known (.read id) }
  | release (may : k.Leads) :
    ReadRule i time k { k with releasedTerm := k.term, known := k.learn (.released k.term) }

/-- What a server may say in packets, and give to its application. -/
inductive OutputRule (i : ServerId) (time : Int) (k : Local) : Local → Prop
  | notice f (evident : k.Evident i f) : OutputRule i time k { k with known := k.learn f }
  | handOut : OutputRule i time k { k with handedOut := max k.handedOut k.commit }
  | restore m (may : k.Open ∧ k.pendingRestore = some m) :
    OutputRule i time k { k with
      restore := some m, pendingRestore := none, durableCommit := m.index, entries := [] }
  | advance n new (span : Span k.log k.durableCommit n new)
      (may : k.Open ∧ k.pendingRestore = none ∧ n ≤ k.handedOut ∧ n ≤ k.durableIndex) :
    OutputRule i time k { k with durableCommit := n, entries := k.entries ++ new }
  | complete (may : k.Open) :
    OutputRule i time k { k with answers := fun a => k.answers a ∨ k.IsDone i time a }
  | compact (s : Stored) (noOps : k.NoCommands s.lastCommand s.index)
      (state : ∀ data, s.data = some data → k.known (.state ⟨s.index, data⟩)) :
    OutputRule i time k { k with snapshot := s }
  | take answers (may : ∀ a ∈ answers, k.answers a ∨ a.SaysNothing) :
    OutputRule i time k { k with
      applied := k.durableCommit, restore := none, entries := []
      app.todo := k.app.todo ++ tasks k.restore k.entries k.durableCommit answers }
  | work : OutputRule i time k { k with app := k.app.work }

inductive Rule (i : ServerId) (time : Int) (k k' : Local) : Prop
  | disk (rule : DiskRule i time k k')
  | election (rule : ElectionRule i time k k')
  | leader (rule : LeaderRule i time k k')
  | follower (rule : FollowerRule i time k k')
  | read (rule : ReadRule i time k k')
  | output (rule : OutputRule i time k k')

/-- Any number of rules and refusals. -/
inductive Rules (i : ServerId) (time : Int) (first : Local) : Local → Prop
  | refl : Rules i time first first
  | rule {k k'} : Rules i time first k → Rule i time k k' → Rules i time first k'
  | refuse {k} id c n : Rules i time first k → k.undecided id c →
    Rules i time first { k with
      undecided := fun x c => k.undecided x c ∧ x ≠ id
      answers := fun a => k.answers a ∨ a = ⟨⟨id, some c⟩, .refused, n⟩ }

namespace Rules
variable {i : ServerId} {time : Int} {first k k' : Local} (run : Rules i time first k)
include run

theorem disk (rule : DiskRule i time k k') : Rules i time first k' := run.rule (Rule.disk rule)
theorem election (rule : ElectionRule i time k k') :
    Rules i time first k' := run.rule (Rule.election rule)
theorem leader (rule : LeaderRule i time k k') : Rules i time first k' := run.rule (Rule.leader rule)
theorem follower (rule : FollowerRule i time k k') :
    Rules i time first k' := run.rule (Rule.follower rule)
theorem read (rule : ReadRule i time k k') : Rules i time first k' := run.rule (Rule.read rule)
theorem output (rule : OutputRule i time k k') : Rules i time first k' := run.rule (Rule.output rule)

theorem trans (more : Rules i time k k') : Rules i time first k' := by
  induction more with
  | refl => exact run
  | rule _ rule ih => exact ih.rule rule
  | refuse id c n _ fresh ih => exact ih.refuse id c n fresh

theorem fenced : Rules i time first { k with dirty := true, fence := k.latest.number + 1 } :=
  (run.disk .dirty).disk .fence
