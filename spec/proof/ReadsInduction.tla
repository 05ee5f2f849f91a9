--------------------------- MODULE ReadsInduction ----------------------------
(***************************************************************************)
(* Why reads are current, in any Raft and while members change. The proof  *)
(* uses all claims of AnyRaftInduction.                                    *)
(*                                                                         *)
(* Suppose that a leader of term T does not know everything that is        *)
(* committed. Then a later term had a leader. The first such leader was    *)
(* elected with a log that has no entry of a term after T. So its voters   *)
(* share a server with any quorum of the leader of T (OldLeaderMeets).     *)
(* That server has left term T: it no longer confirms reads of T, and its  *)
(* promises to the leader of T have ended. So the leader of T cannot       *)
(* answer.                                                                 *)
(***************************************************************************)
EXTENDS AnyRaftInduction, Reads

ReadRecords == [server : Server, leader : Server, term : Nat, voters : Configs, former : Configs, index : Nat,
                committed : Nat, heard : SUBSET Server]

ReadsOK ==
    /\ reads \subseteq ReadRecords
    /\ forwarded \subseteq [server : Server, committed : Nat]
    /\ promised \in [Server -> Server \cup {Nil}]
    /\ lease \in [Server -> SUBSET Server]

ReadsProofInit == ProofInit /\ ReadsInit
ReadsProofNext ==
    \/ ProofNext /\ KeepsPromises
    \/ ReadStep /\ UNCHANGED proofVars
ReadsProofSpec == ReadsProofInit /\ [][ReadsProofNext]_<<proofVars, readVars>>

----------------------------------------------------------------------------
\* Which servers know what is committed.

\* The commit index in a message is at most the number of committed entries. Rests on: CommittedLen.
ToldIsCommitted ==
    \A m \in messages : /\ m.type \in {"AppendEntries", "Heartbeat"} => m.leaderCommit <= Len(committed)
                        /\ m.type = "CommitIndex" => m.commitIndex <= Len(committed)

\* What was committed when a read was forwarded still is.
ForwardedInv == \A arrival \in forwarded : arrival.committed <= Len(committed)

\* The entry at k was chosen in term t, and all committed entries are up to k. If the leader of t still
\* leads, it knows all of them to be committed.
KnownWhere(t, k) == /\ Chosen(t, k) /\ Len(committed) <= k
                    /\ \A i \in Server : role[i] = Leader /\ currentTerm[i] = t => Len(committed) <= commitIndex[i]

\* So `committed` grows only by a leader's step, or by CommitLate for a term that has no leader now.
\* Rests on: ToldIsCommitted, CommittedLen, LeaderCommits.
CommittedFirst == Len(committed') > Len(committed) => \E t \in Led' : \E k \in DOMAIN termLog'[t] : KnownWhere(t, k)'

\* All committed entries were chosen in one term, whose leader knows it. Rests on: CommittedFirst, NewLeader.
CommittedWhere == Len(committed) > 0 => \E t \in Led : \E k \in DOMAIN termLog[t] : KnownWhere(t, k)

\* A leader has what an earlier term chose, and knows it to be committed once it has committed an entry of its own.
HasEarlier == \A i \in Server : \A t \in Led : \A k \in Nat :
                  role[i] = Leader /\ t < currentTerm[i] /\ Chosen(t, k) =>
                      /\ k \in DOMAIN log[i] /\ log[i][k].term <= t /\ log[i][k].term = termLog[t][k].term
                      /\ KnowsCommitted(i) => k <= commitIndex[i]

\* A leader has not acknowledged anything in a later term. So an entry that is chosen there is of that term.
LaterIsInTerm == \A i \in Server : \A t \in Led : \A k \in Nat :
                     role[i] = Leader /\ currentTerm[i] < t /\ Chosen(t, k) => ChosenInTerm(t, k)

\* If a leader with a committed entry of its own term does not know all committed entries, a later term
\* had a leader.
MissesLater == \A i \in Server : KnowsCommitted(i) /\ commitIndex[i] < Len(committed) =>
                   \E u \in Led : currentTerm[i] < u

----------------------------------------------------------------------------
\* The next leader.

\* Term u came after t, and its leader was elected with a log that has nothing later than t.
Succeeds(u, t) == u \in Led /\ t < u /\ \A k \in DOMAIN began[u] : began[u][k].term <= t

\* The next leader after term t is one of these. Rests on: LogsAreSound, since each entry is of a term that
\* had a leader.
LedAfter(t) == {u \in Nat : u \in Led /\ t < u}
NextSucceeds == \A t \in Nat : (\E u \in Led : t < u) => \E u \in Led : Succeeds(u, t)

\* The voters of a leader have reached its term.
ElectorsReached == \A u \in Led : \A v \in electors[u] : u <= currentTerm[v]

\* ChosenKept, for the entries that guard or settle configurations.
InTermKept == \A t, u \in Led : \A k \in Nat : t <= u /\ ChosenInTerm(t, k) => Agree(termLog[t], termLog[u], k)

\* The log of term t has the guard of the configuration that elected it.
HasNextGuard == \A t, u \in Led : \A c \in Nat :
                    Succeeds(u, t) /\ Guarded(began[u], c, u - 1) =>
                        Shares(began[u], c, termLog[t], Len(termLog[t]) + 1)
LeaderHasNextGuard == \A i \in Server : \A u \in Led : \A c \in Nat :
                          role[i] = Leader /\ Succeeds(u, currentTerm[i]) /\ Guarded(began[u], c, u - 1) =>
                              Shares(began[u], c, log[i], Len(log[i]) + 1)

\* So that configuration and any that the leader of t uses are the same, or one follows the other,
OldConfigMeets == \A i \in Server : \A u \in Led : \A n, o \in Nat :
                      /\ role[i] = Leader /\ Succeeds(u, currentTerm[i])
                      /\ Elects(log[i], currentTerm[i], n) /\ Elects(began[u], u - 1, o)
                      => Close(Config(log[i], n), Config(began[u], o)) /\ (OnAppend => Adjacent(log[i], n, began[u], o))

InUseElects == \A i \in Server : \A k \in InUse(i, log[i], Len(log[i])) :
                   \E n \in Nat : Elects(log[i], currentTerm[i], n) /\ LastConfig(log[i], n) = k

\* and their election quorums share a server.
OldLeaderMeets == \A i \in Server : \A servers \in SUBSET Server : \A u \in Led :
                      \A k \in InUse(i, log[i], Len(log[i])) :
                          /\ role[i] = Leader /\ Succeeds(u, currentTerm[i])
                          /\ IsElectionQuorum(ConfigAt(log[i], k), servers)
                          => \E v \in servers : v \in electors[u]

\* Each of the two logs has the other's configuration if that is settled.
NextHasSettled == \A i \in Server : \A u \in Led : \A c \in DOMAIN log[i] :
                      /\ OnAppend /\ currentTerm[i] < u /\ c <= commitIndex[i] /\ log[i][c].value \in Configurations
                      => Agree(log[i], began[u], c)
HasNextSettled == \A t, u \in Led : \A c \in Nat :
                      OnAppend /\ Succeeds(u, t) /\ 1 <= c /\ Settled(began[u], c, u - 1) => Agree(began[u], termLog[t], c)

\* So a commit quorum of the leader of t also shares a server with the voters of the next leader.
OldQuorumMeets == \A i \in Server : \A servers \in SUBSET Server : \A u \in Led :
                      \A k \in InUse(i, log[i], Len(log[i])) :
                          /\ role[i] = Leader /\ Succeeds(u, currentTerm[i])
                          /\ IsCommitQuorum(ConfigAt(log[i], k), servers) /\ MeetsElections(FormerVoters(i, k), servers)
                          => \E v \in servers : v \in electors[u]

----------------------------------------------------------------------------
\* No voter of some later leader has confirmed the read, and each quorum of the read's voters has one of them.
Unconfirmed(read) ==
    \E u \in Led : /\ Succeeds(u, read.term)
                   /\ \A v \in electors[u] : v \notin read.heard
                   /\ \A servers \in SUBSET Server :
                          IsQuorumOf(read.voters, read.former, servers) => \E v \in servers : v \in electors[u]

\* What was committed when the read arrived is up to k, which term t chose. If t is later than the read, another
\* server led it, and the read cannot be confirmed. Otherwise its index is high enough.
ReadsFrom(read, t, k) ==
    /\ Chosen(t, k) /\ read.committed <= k
    /\ IF read.term < t
       THEN ChosenInTerm(t, k) /\ <<t, read.leader>> \notin elected /\ Unconfirmed(read)
       ELSE read.committed <= read.index

\* Rests on: CommittedWhere when the read arrives; ElectorsReached after that; ChosenKept in a later term.
ReadsInv == \A read \in reads : read.committed > 0 => \E t \in Led : \E k \in DOMAIN termLog[t] : ReadsFrom(read, t, k)

\* A server that promised not to replace a leader has not voted in a later term. Rests on: KeepsPromises.
LeaseInv == \A i \in Server : \A j \in lease[i] :
                /\ role[i] = Leader /\ promised[j] = i
                /\ currentTerm[i] < currentTerm[j] => votedFor[j] = Nil
                /\ \A b \in Ballots : b[2] = j => b[1] <= currentTerm[i]

THEOREM ReadsProofSpec => [](ReadsAreCurrent /\ AnswersAreCurrent /\ LeasesAreCurrent)
=============================================================================
