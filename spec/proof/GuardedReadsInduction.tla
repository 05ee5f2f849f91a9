------------------------ MODULE GuardedReadsInduction ------------------------
(***************************************************************************)
(* Why a read that core.Guard allows is current, in any Raft and while     *)
(* members change. The proof builds on that of Reads: if a leader does not *)
(* know all that is committed, each of its quorums has a server that has   *)
(* elected a later leader (MissesLater, OldLeaderMeets). That server       *)
(* confirms no round that begins afterwards (RoundsInv), and has no        *)
(* running promise to that leader (PromisesInv).                           *)
(***************************************************************************)
EXTENDS ReadsInduction, GuardedReads

Confirms  == [term : Nat, from : Server, to : Server, round : Nat, stamp : Nat, promise : Nat]
Responses == [term : Nat, from : Server, to : Server, round : Nat, stamp : Nat, promise : Nat, began : Nat, seen : Nat]
Rounds    == [term : Nat, number : Nat, index : Nat, leader : Server, committed : Nat]

GuardedOK ==
    /\ promisedTerm \in [Server -> Nat] /\ promisedUntil \in [Server -> Nat]
    /\ round \in [Server -> Nat] /\ releasedTerm \in [Server -> Nat]
    /\ heardTerm \in [Server -> [Server -> Nat]] /\ heardRound \in [Server -> [Server -> Nat]]
    /\ heardUntil \in [Server -> [Server -> Nat]]
    /\ clock \in [Server -> Nat] /\ earlier \in [Server -> Nat]
    /\ confirms \subseteq Confirms /\ responses \subseteq Responses /\ released \subseteq Nat /\ rounds \subseteq Rounds

\* The steps of Reads may go on besides. They touch nothing here, and without them KeepsPromises excludes no step of Raft.
GuardedProofInit == ReadsProofInit /\ GuardedInit
GuardedProofNext ==
    \/ ReadsProofNext /\ VotesThroughGuard
    \/ GuardStep /\ UNCHANGED <<proofVars, readVars>>
GuardedProofSpec == GuardedProofInit /\ [][GuardedProofNext]_<<proofVars, readVars, guardedVars>>

----------------------------------------------------------------------------
\* A leader does not restart within its term, so its rounds and its clock only grow, and it remembers a release.
\* Rests on: NewLeader, since no term is led twice.
IsPast(i, m, time) == m.term \in Led /\ (Leads(i, m.term) => m.round <= round[i] /\ earlier[i] + m.stamp <= time)

LeadersRemember ==
    /\ \A m \in confirms : IsPast(m.from, m, Time(m.from))
    /\ \A m \in responses : IsPast(m.to, m, m.seen) /\ m.began <= Time(m.from)
    /\ \A t \in released : t \in Led /\ \A i \in Server : Leads(i, t) => releasedTerm[i] = t

\* What a leader has heard was sent.
WasSent(m, i, j) == m.from = j /\ m.to = i /\ m.term = heardTerm[i][j]

HeardWasSent ==
    \A i, j \in Server : heardTerm[i][j] > 0 =>
        /\ heardRound[i][j] > 0 => \E m \in responses : WasSent(m, i, j) /\ m.round = heardRound[i][j]
        /\ heardUntil[i][j] > 0 => \E m \in responses : WasSent(m, i, j) /\ m.stamp + m.promise = heardUntil[i][j]

\* A server keeps a running promise until it is released. The last two lines are those of LeaseInv.
Keeps(j, m) ==
    /\ m.began + m.promise <= earlier[j] + promisedUntil[j]
    /\ promisedTerm[j] \in {0, m.term}
    /\ m.term < currentTerm[j] => votedFor[j] = Nil
    /\ \A b \in Ballots : b[2] = j => b[1] <= m.term

PromisesInv == \A m \in responses : IsRunning(m) /\ m.term \notin released => Keeps(m.from, m)

\* If the index of a round is too low, a later leader had been elected when it began. None of its voters confirms it.
IsOvertaken(r, u) ==
    /\ Succeeds(u, r.term)
    /\ \A m \in responses : m.to = r.leader /\ m.term = r.term /\ m.round >= r.number => m.from \notin electors[u]

RoundsInv == \A r \in rounds : r.index < r.committed => r.number > 0 /\ \E u \in Led : IsOvertaken(r, u)

\* What the proof of Reads shows, for the quorums that Guard counts.
QuorumsMeetNext == \A i \in Server : \A servers \in SUBSET Server : \A u \in Led :
                       role[i] = Leader /\ Succeeds(u, currentTerm[i]) /\ IsQuorumFor(i, servers) =>
                           \E v \in servers : v # i /\ v \in electors[u]

\* What AnyRaftInduction shows of Raft's steps holds of all steps. SendingEarlyInduction builds on it.
HistoriesGrow ==
    /\ TermLogGrows /\ ChosenStays
    /\ Len(committed') >= Len(committed) /\ \A k \in DOMAIN committed : committed'[k] = committed[k]

THEOREM GuardedProofSpec => []GuardedReadsAreCurrent
=============================================================================
