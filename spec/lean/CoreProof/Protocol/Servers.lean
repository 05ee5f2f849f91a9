import CoreProof.Protocol.Messages
import CoreProof.Shared.Role
/-!
# A server's variables, and how they relate to the world

`Reaches` is what each handler must preserve. `Elections.lean` and `Replication.lean` show that each
of Raft's rules does so.
-/
namespace Java
open Jdk Tla World

variable [Setup] {w w' : World} {me : Str} {delivered delivered' term term' commit commit' : Int}
  {vote vote' : Option Str} {role role' : String} {votes votes' : List Str} {log log' : Log}
  {progress progress' : Str → Option Progress} {outbox outbox' : List Message}

/-- A server of the Raft proof. Its votes and match indexes are left to `Justified`. -/
noncomputable abbrev specNode (term : Int) (vote : Option Str) (role : String) (log : Log)
    (commit : Int) : Node :=
  ⟨term, vote.map idOf, role, log, commit, .of [], .of [], fun _ => 0⟩

/-- What a server has counted did happen, and what it is about to send is true. -/
structure Justified (w : World) (me : Str) (term : Int) (role : String) (votes : List Str)
    (progress : Str → Option Progress) (outbox : List Message) : Prop where
  votes : role = "Candidate" → ∀ x ∈ votes, w.ballot term (idOf x) (idOf me)
  acks : role = "Leader" →
    ∀ x, 0 < matchOf (progress x) → w.acked term (idOf x) (matchOf (progress x))
  outbox : ∀ m ∈ outbox, Genuine w m

theorem Justified.grows (facts : Justified w me term role votes progress outbox) (inv : w.Inv)
    (grows : w.Grows w') : Justified w' me term role votes progress outbox where
  votes role x counted := grows.ballot (facts.votes role x counted)
  acks role x matched := grows.acked (facts.acks role x matched)
  outbox m sent := (facts.outbox m sent).grows inv grows

/--
The world describes server `me` with these variables. Its log is committed up to `known`, which also
covers the delivered entries: a restart or `stepDown` resets the commit index to 0.
-/
def Describes (w : World) (me : Str) (delivered term : Int) (vote : Option Str) (role : String)
    (votes : List Str) (progress : Str → Option Progress) (log : Log) (commit : Int)
    (outbox : List Message) : Prop :=
  ∃ known, max delivered commit ≤ known ∧ Knows w (idOf me) (specNode term vote role log known) ∧
    Justified w me term role votes progress outbox

/-- Moves of server `me` lead to a world that describes it with these variables. -/
def Reaches (w : World) (me delivered term vote role votes progress log commit outbox) :=
  w.Inv ∧ w.Can (idOf me) (Describes · me delivered term vote role votes progress log commit outbox)

namespace Describes
variable (now : Describes w me delivered term vote role votes progress log commit outbox)
  (inv : w.Inv)
include now inv

theorem reaches : Reaches w me delivered term vote role votes progress log commit outbox :=
  ⟨inv, inv.here now⟩

/-- The moves of other servers do not disturb this one. -/
theorem other {i} (moves : w.Moves i w') (who : idOf me ≠ i) :
    Describes w' me delivered term vote role votes progress log commit outbox :=
  now.imp fun _ ⟨le, knows, facts⟩ => ⟨le, knows.other inv moves who, facts.grows inv moves.grows⟩

theorem leaderLog (leads : role = "Leader") (_ : commit' ≤ max delivered commit) :
    LeaderLog w term log commit' :=
  let ⟨known, _, knows, _⟩ := now
  { led := ⟨_, knows.elected inv leads⟩
    agree := (show w.termLog term = log from knows.termLog inv leads).symm ▸ .whole
    commit := knows.commitCert.shorter (show _ ≤ known by omega) }

end Describes

namespace Reaches
variable (before : Reaches w me delivered term vote role votes progress log commit outbox)
include before

/-- To change the variables, find further moves from `w₁`. The old facts still hold after them. -/
theorem step
    (next : ∀ w₁ known, w₁.Inv → w.Grows w₁ → max delivered commit ≤ known →
      Knows w₁ (idOf me) (specNode term vote role log known) →
      Justified w₁ me term role votes progress outbox →
      w₁.Can (idOf me) fun w₂ => w.Grows w₂ → Justified w₂ me term role votes progress outbox →
        Describes w₂ me delivered' term' vote' role' votes' progress' log' commit' outbox') :
    Reaches w me delivered' term' vote' role' votes' progress' log' commit' outbox' := by
  refine ⟨before.1, before.2.andThen fun w₁ first ⟨known, le, knows, facts⟩ => ?_⟩
  refine (next w₁ known first.inv first.grows le knows facts).andThen fun _ second after => ?_
  exact second.inv.here (after (first.trans second).grows (facts.grows first.inv second.grows))

/-- A step that promises nothing: adopting a term, stepping down, counting a response, rejecting. -/
theorem passive
    (state : term ≤ term' ∧ (term' = term → vote' = vote) ∧
      (role' = "Follower" ∨ (role' = role ∧ term' = term)) ∧
      max delivered' commit' ≤ max 0 (max delivered commit))
    (counted : role' = "Candidate" → ∀ x ∈ votes', x ∈ votes ∨ w.ballot term (idOf x) (idOf me))
    (acks : role' = "Leader" → ∀ x,
      matchOf (progress' x) ≤ matchOf (progress x) ∨ w.acked term (idOf x) (matchOf (progress' x)))
    (sent : ∀ m ∈ outbox', m ∈ outbox ∨ Genuine w m) :
    Reaches w me delivered' term' vote' role' votes' progress' log commit' outbox' := by
  refine before.step fun w₁ known inv _ _ knows _ => ?_
  have : 0 ≤ known := knows.commitNat
  obtain ⟨later, sameVote, rfl | ⟨rfl, rfl⟩, _⟩ := state
  · have moves := knows.enter inv (specNode term' vote' "Follower" log known) later
      (fun same => congrArg (Option.map idOf) (sameVote same)) (.inl rfl)
    refine moves.imp fun _ knows grows facts => ⟨known, by omega, knows, by simp, by simp, ?_⟩
    exact fun m mem => (sent m mem).elim (facts.outbox m) (·.grows before.1 grows)
  · refine inv.here fun grows facts => ⟨known, by omega, sameVote rfl ▸ knows, ?_, ?_, ?_⟩
    · exact fun role x mem => (counted role x mem).elim (facts.votes role x) grows.ballot
    · refine fun role x _ => (acks role x).elim (fun le => ?_) grows.acked
      exact inv.ackPrefix (facts.acks role x (by omega)) le
    · exact fun m mem => (sent m mem).elim (facts.outbox m) (·.grows before.1 grows)

/-- The spec's `Restart`, and any other way of becoming a follower in the same term. -/
theorem stepDown (forgets : max delivered' commit' ≤ max 0 (max delivered commit))
    (sent : ∀ m ∈ outbox', m ∈ outbox := by exact fun _ mem => mem) :
    Reaches w me delivered' term vote "Follower" votes' progress' log commit' outbox' :=
  before.passive ⟨Int.le_refl _, fun _ => rfl, .inl rfl, forgets⟩ (by simp) (by simp)
    fun m mem => .inl (sent m mem)
