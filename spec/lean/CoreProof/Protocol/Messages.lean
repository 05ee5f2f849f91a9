import CoreProof.Protocol.Configurations
/-!
# What a packet says about the world

A `World` is the Raft proof's history of votes, elections and acknowledgements. A genuine packet
stays genuine as that history grows, so it may arrive late or repeatedly.
-/
namespace Java
open Jdk Tla World
variable [Setup] {w w' : World}

/-- `source` is a prefix of the log of this term's leader, and is committed up to `commit`. -/
structure LeaderLog (w : World) (term : Int) (source : Log) (commit : Int) : Prop where
  led : w.Led term
  agree : Agree source (w.termLog term) (Len source)
  commit : w.Committed term source commit

/-- What a message says is true. This is `Tla.Genuine` for Java's messages. -/
def Genuine (w : World) : Message → Prop
  | .ofRequestVote m =>
    m.term ≤ w.term (idOf m.from) ∧ (w.stands (idOf m.from) → w.term (idOf m.from) = m.term →
      m.lastLogIndex = Len (w.log (idOf m.from)) ∧ m.lastLogTerm = lastTerm (w.log (idOf m.from)))
  | .ofRequestVoteResponse m => m.voteGranted → w.ballot m.term (idOf m.from) (idOf m.to)
  | .ofAppendEntries m => ∃ source, LeaderLog w m.term source m.leaderCommit ∧ SliceOf source m
  | .ofAppendEntriesResponse m => m.success → w.acked m.term (idOf m.from) m.matchIndex

def Packet.Genuine (w : World) : Packet → Prop
  | .message m => Java.Genuine w m
  | .snapshot m => ∃ source,
    LeaderLog w m.term source (max m.leaderCommit m.snapshot.index) ∧ SnapshotOf source m.snapshot

theorem LeaderLog.grows {term source commit} (leader : LeaderLog w term source commit)
    (inv : w.Inv) (grows : w.Grows w') : LeaderLog w' term source commit :=
  ⟨grows.led leader.led, grows.termLog leader.led leader.agree, grows.committed inv leader.commit⟩

theorem Genuine.grows {m} (genuine : Genuine w m) (inv : w.Inv) (grows : w.Grows w') :
    Genuine w' m := by
  cases m with
  | ofRequestVote m =>
    obtain ⟨_, describes⟩ := genuine
    have := grows.term (idOf m.from)
    refine ⟨by omega, fun stands _ => ?_⟩
    obtain ⟨stood, sameLog⟩ := grows.stands stands (by omega)
    exact sameLog ▸ describes stood (by omega)
  | ofRequestVoteResponse => exact grows.ballot ∘ genuine
  | ofAppendEntries => exact genuine.imp fun _ => .imp_left (·.grows inv grows)
  | ofAppendEntriesResponse => exact grows.acked ∘ genuine

theorem Packet.Genuine.grows {packet : Packet} (genuine : packet.Genuine w) (inv : w.Inv)
    (grows : w.Grows w') : packet.Genuine w' := by
  cases packet
  · exact Java.Genuine.grows genuine inv grows
  · exact genuine.imp fun _ => .imp_left (·.grows inv grows)
