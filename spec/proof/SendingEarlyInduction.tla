------------------------ MODULE SendingEarlyInduction ------------------------
(***************************************************************************)
(* Why sending early is safe, for any number of servers and while voters   *)
(* change. This module adds the calls of Guard to SendingEarly. Each step  *)
(* is then one of AnyRaft or of GuardedReads, if a leader's commit index   *)
(* is lowered to its disk. proof/SendingEarlyInduction.json says which. So *)
(* all claims of GuardedReadsInduction and AnyRaftInduction hold here.     *)
(*                                                                         *)
(* The module also shows that the proof of the Java core covers the calls  *)
(* of such a server: what RaftCode.tla assumes of a state holds here.      *)
(***************************************************************************)
EXTENDS SendingEarly

CONSTANTS ElectionQuorum, CommitQuorum  \* as in RaftMembershipInduction

ASSUME Majorities ==
    \A n \in DOMAIN ElectionQuorum :
        /\ 2 * ElectionQuorum[n] > n
        /\ 2 * (ElectionQuorum[n] - 1) <= n
        /\ CommitQuorum[n] = ElectionQuorum[n]

ASSUME QuorumsAreKnown ==
    /\ 1..Cardinality(Server) \subseteq DOMAIN ElectionQuorum
    /\ 1..Cardinality(Server) \subseteq DOMAIN CommitQuorum

VARIABLE safeCommit  \* history, [Server -> Nat]: the commit index, which at a leader is lowered to its disk

VARIABLES elected, committed, termLog, termDisk, began, electors  \* histories, as in AnyRaftInduction

\* As in Guard and GuardedReads.
VARIABLES promisedTerm, promisedUntil, round, releasedTerm, heardTerm, heardRound, heardUntil,
          clock, earlier, confirms, responses, released, rounds

raftVars == <<vars, safeCommit, elected, committed, termLog, termDisk, began, electors>>

\* AnyRaft, with the class Guard. No step of Reads.tla is taken.
Any == INSTANCE GuardedReadsInduction WITH
           commitIndex <- safeCommit, OnAppend <- TRUE,
           reads <- {}, forwarded <- {}, promised <- [i \in Server |-> Nil], lease <- [i \in Server |-> {}]

\* The class Guard as it runs: it goes by the core's commit index.
Guard == INSTANCE Guard WITH OnAppend <- TRUE, reads <- {}, forwarded <- {}, promised <- {}, lease <- {}

Lowered(i) == IF role[i] = Raft!Leader THEN Raft!Min(commitIndex[i], SavedIndex(i)) ELSE commitIndex[i]

\* The reads of a round are answered with its index, lowered to the disk.
BeginRound(i) ==
    LET r == Guard!NextRound(i)
    IN /\ Guard!Begin(i)
       /\ rounds' = rounds \cup {[term |-> r.term, number |-> r.number, index |-> Raft!Min(r.index, SavedIndex(i)),
                                  leader |-> i, committed |-> Len(committed)]}
       /\ UNCHANGED <<Any!clockVars, Any!networkVars>>

\* The other calls of Guard read no commit index. None waits for entries to be saved.
GuardStep ==
    \/ \E i \in Server : BeginRound(i) \/ Any!CallRelease(i)
    \/ \E i \in Server, units \in Nat : Any!PassTime(i, units)
    \/ \E i \in Server, until \in Nat : Any!CallStart(i, until)
    \/ \E i \in Server, term \in Nat, isReleased \in BOOLEAN : Any!CallVote(i, term, isReleased)
    \/ \E i, j \in Server, promise, stamp \in Nat : Any!CallAsk(i, j, promise, stamp)
    \/ \E i \in Server, m \in confirms, longest \in Nat : Any!CallConfirm(i, m, longest)
    \/ \E m \in responses : Any!CallConfirmed(m)

ProofInit ==
    /\ Init /\ safeCommit = [i \in Server |-> 0]
    /\ Any!HistoryInit /\ Any!Ind!TermLogInit /\ Any!TermDiskInit /\ Any!ElectionInit /\ Any!GuardedInit

ProofNext ==
    \/ /\ Next /\ Any!VotesThroughGuard /\ safeCommit' = [i \in Server |-> Lowered(i)']
       /\ Any!HistoryNext /\ Any!Ind!TermLogNext /\ Any!TermDiskNext /\ Any!ElectionNext
    \/ GuardStep /\ UNCHANGED raftVars

ProofSpec == ProofInit /\ [][ProofNext]_<<raftVars, Any!guardedVars>>

----------------------------------------------------------------------------
\* The inductive invariant, beyond that of GuardedReadsInduction.

\* The plan takes some of it from RaftSnapshotsInduction, with what is told in place of what is handed out.
Told == INSTANCE RaftSnapshotsInduction WITH everHandedOut <- told

IsQuorum(config, servers) == Core!IsQuorum(config, servers)
Config(entries)           == Core!Config(entries)
Configs                   == Told!Configs

EarlyOK ==
    /\ commitIndex \in [Server -> Nat] /\ safeCommit \in [Server -> Nat]
    /\ held \subseteq Raft!AppendEntriesResponses
    /\ told \in [Server -> Nat] /\ compacted \in [Server -> Nat] /\ offered \subseteq (Nat \X (Nat \ {0}))
    /\ \A i \in Server : compacted[i] <= told[i]

DiskIsPrefix == \A i \in Server : Any!Agree(stored[i], log[i], SavedIndex(i))

IsLowered == \A i \in Server : commitIndex[i] <= Len(log[i]) /\ safeCommit[i] = Lowered(i)

ToldIsSaved == \A i \in Server : told[i] <= SavedIndex(i)

\* A leader has saved its no-op and its voters.
OnlyCommandsLag ==
    \A i \in Server : role[i] = Raft!Leader =>
        /\ SavedIndex(i) > 0
        /\ \A k \in DOMAIN log[i] : /\ k >= SavedIndex(i) => log[i][k].term = currentTerm[i]
                                    /\ k > SavedIndex(i) => log[i][k].value \notin Configurations

OnlyVotersLag == \A i \in Server : role[i] = Raft!Leader /\ SavedIndex(i) < Len(log[i]) => Core!IsVoter(i, log[i])

\* What a leader has counted beyond its disk, the rest of a quorum has acknowledged.
Backers(i) == {i} \cup {j \in Server \ {i} : matchIndex[i][j] >= commitIndex[i]}

IsBacked ==
    \A i \in Server : role[i] = Raft!Leader /\ commitIndex[i] > SavedIndex(i) => IsQuorum(Config(log[i]), Backers(i))

\* Within a term and between crashes, a follower keeps the entries that its core has accepted.
AcceptedAreKept ==
    \A r \in held : r.success =>
        /\ r.term \in Any!Led /\ r.term <= currentTerm[r.from]
        /\ r.term = currentTerm[r.from] =>
               role[r.from] = Raft!Follower /\ Any!Agree(log[r.from], termLog[r.term], r.matchIndex)

WithinCommitted ==
    /\ \A i \in Server : told[i] <= Len(committed)
    /\ \A o \in offered : o[2] <= Len(committed)

----------------------------------------------------------------------------
\* What is claimed.

\* Whatever a server has told is in the one log of committed entries, which only grows, and is on its own disk.
ToldIsCommitted ==
    \A i \in Server : \A k \in 1..told[i] : k <= SavedIndex(i) /\ k <= Len(committed) /\ stored[i][k] = committed[k].entry

CommittedOnlyGrows ==
    [][Len(committed') >= Len(committed) /\ \A k \in DOMAIN committed : committed'[k] = committed[k]]_committed

\* A read that Guard allows has all that is committed, although its index is lowered to the disk.
LoweredReadsAreCurrent ==
    /\ \A r \in rounds : Guard!IsConfirmed(r.leader, r) => r.index >= r.committed
    /\ \A i \in Server, drift \in Nat :
           Any!DriftsAtMost(i, drift) /\ Guard!HoldsLease(i, drift, clock[i]) =>
               Raft!Min(commitIndex[i], SavedIndex(i)) >= Len(committed)

\* Of a state, RaftCode.tla assumes only the formulas of RaftSnapshotsInduction that the theorem lists. They hold here, of
\* the messages that a core may get now. One of a new term is a fence, so all is saved before it. A core hands out all
\* up to its commit index, told or not.
HandedOut == [i \in Server |-> Raft!Max(told[i], commitIndex[i])]
Inputs    == {m \in messages : ~IsDropped(m) /\ (IsNewTerm(m) => IsSaved(m.to))}

Code == INSTANCE RaftSnapshotsInduction WITH everHandedOut <- HandedOut, messages <- Inputs

\* No leader whose message a core may get lacks what that core takes to be committed.
InputsHaveCommitted ==
    \A m \in Code!Sent("AppendEntries") :
        m.term >= currentTerm[m.to] => Any!Agree(log[m.to], termLog[m.term], Code!SurelyCommitted(m.to))

THEOREM ProofSpec =>
    /\ [](Any!ElectionSafety /\ Any!LogMatching /\ Any!LeaderCompleteness /\ Any!StateMachineSafety)
    /\ [](ToldIsCommitted /\ LoweredReadsAreCurrent) /\ CommittedOnlyGrows
    /\ [](/\ Code!Any!TypeOK /\ Code!Any!MessagesOK /\ Code!Any!HistoryOK /\ Code!SnapshotsOK
          /\ Code!NoVoteInTermZero /\ Code!LeaderHasTerm /\ Code!TermsBounded /\ Code!TermsSorted
          /\ Code!HandedOutInLog /\ Code!HandedOutEarlier /\ Code!NoRivalLeader /\ Code!SameTermSameEntry
          /\ Code!ReplacedLog /\ Code!LastDecides /\ Code!CommittedPrevious /\ Code!CommittedEntries /\ Code!AckInLog)
=============================================================================
