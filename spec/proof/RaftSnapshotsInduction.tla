----------------------- MODULE RaftSnapshotsInduction -----------------------
(***************************************************************************)
(* RaftMembership with snapshots, and the facts on which the Java core     *)
(* relies but which it cannot check, since they are about other servers.   *)
(* RaftCode.tla uses them. They say nothing of Java.                       *)
(*                                                                         *)
(* The logs of the spec stay whole, and a snapshot travels as an           *)
(* AppendEntries with all entries up to its index. So the four new actions *)
(* only record what was handed out or compacted, and change nothing else.  *)
(***************************************************************************)
EXTENDS RaftMembershipInduction

VARIABLES
    compacted,     \* [Server -> Nat]: how much of its log a snapshot stands for
    everHandedOut, \* history, [Server -> Nat]: the highest index that it has handed out, also before a restart
    offered        \* history: the <<term, index>> of all snapshots that leaders have made for followers

proofVars    == <<serverVars, messages, elected, committed, termLog, termDisk, began, electors>>
snapshotVars == <<compacted, everHandedOut, offered>>

\* What a server knows to be committed. A snapshot survives a restart, unlike the commit index.
SurelyCommitted(i) == Raft!Max(commitIndex[i], compacted[i])

Raised(i, index) == [everHandedOut EXCEPT ![i] = Raft!Max(@, index)]

\* A server hands out the entries that it knows to be committed, for its state machine to apply.
HandOut(i) ==
    /\ everHandedOut' = Raised(i, commitIndex[i])
    /\ UNCHANGED <<proofVars, compacted, offered>>

\* It may give up any of those. After a restart its snapshot is that of its disk, which may be earlier or later.
MayCompact(i, index) == index \in 0..everHandedOut[i]

Compact(i, index) ==
    /\ MayCompact(i, index)
    /\ compacted' = [compacted EXCEPT ![i] = index]
    /\ UNCHANGED <<proofVars, everHandedOut, offered>>

\* A leader may make a snapshot of them, which SendAppendEntries then sends.
MayOffer(i, index) == role[i] = Raft!Leader /\ index \in 1..everHandedOut[i]

Offer(i, index) ==
    /\ MayOffer(i, index)
    /\ offered' = offered \cup {<<currentTerm[i], index>>}
    /\ UNCHANGED <<proofVars, compacted, everHandedOut>>

IsSnapshot(m) == m.type = "AppendEntries" /\ m.prevLogIndex = 0 /\ <<m.term, Len(m.entries)>> \in offered

\* Once HandleAppendEntries has replaced its log by the entries of a snapshot, a server gives them up.
MayAdopt(i, m) == IsSnapshot(m) /\ role[i] = Raft!Follower /\ currentTerm[i] = m.term /\ log[i] = m.entries

Adopt(i, m) ==
    /\ MayAdopt(i, m)
    /\ compacted' = [compacted EXCEPT ![i] = Len(log[i])]
    /\ everHandedOut' = Raised(i, Len(log[i]))
    /\ UNCHANGED <<proofVars, offered>>

SnapshotsInit == ProofInit /\ compacted = [i \in Server |-> 0] /\ everHandedOut = [i \in Server |-> 0] /\ offered = {}

Steps ==
    \/ ProofNext /\ UNCHANGED snapshotVars
    \/ \E i \in Server : HandOut(i)
    \/ \E i \in Server, index \in Nat : Compact(i, index) \/ Offer(i, index)
    \/ \E i \in Server, m \in messages : Adopt(i, m)

SnapshotsNext == Steps

----------------------------------------------------------------------------
\* The inductive invariant, beyond that of AnyRaftInduction.

Led            == Any!Led
Sent(type)     == Any!Sent(type)
Chosen(t, k)   == Any!Chosen(t, k)
Acked(t, j, k) == Any!Acked(t, j, k)
Agree(a, b, k) == Any!Agree(a, b, k)

AnyMessage == Any!Ind!RequestVotes \cup Any!Ind!RequestVoteResponses
              \cup Any!Ind!AppendEntriesMessages \cup Any!Ind!AppendEntriesResponses
              \cup Any!Heartbeats \cup Any!CommitIndexMessages

SnapshotsOK ==
    /\ compacted \in [Server -> Nat] /\ everHandedOut \in [Server -> Nat] /\ offered \subseteq (Nat \X (Nat \ {0}))
    /\ \A i \in Server : compacted[i] <= everHandedOut[i]

\* No server writes to itself, and no message is of term 0.
Addressed == \A m \in messages : m.from # m.to /\ m.term >= 1

NoVoteInTermZero == \A i \in Server : currentTerm[i] = 0 => votedFor[i] = Nil

\* An AppendEntries comes from the leader of its term, and a success is reported to that leader.
AppendFromLeader == \A m \in Sent("AppendEntries") : <<m.term, m.from>> \in elected
AckToLeader      == \A m \in Sent("AppendEntriesResponse") : m.success => <<m.term, m.to>> \in elected

\* A leader has its whole log on disk.
AllOnDisk == \A t \in Led : termDisk[t] = termLog[t]

\* What was handed out or offered was chosen, as in CommitCert.
HandedOutCert == \A i \in Server : everHandedOut[i] = 0 \/
                     \E t \in Led : \E k \in DOMAIN termLog[t] :
                         /\ Chosen(t, k) /\ t <= currentTerm[i]
                         /\ everHandedOut[i] <= k /\ Agree(log[i], termLog[t], everHandedOut[i])

OfferedCert == \A o \in offered : \E t \in Led : \E k \in DOMAIN termLog[t] : Chosen(t, k) /\ t <= o[1] /\ o[2] <= k

\* A candidate or leader that has handed out more than it has committed did so in an earlier term.
HandedOutEarlier ==
    \A i \in Server : \A k \in DOMAIN log[i] :
        role[i] # Raft!Follower /\ commitIndex[i] < k /\ k <= everHandedOut[i] => log[i][k].term < currentTerm[i]

----------------------------------------------------------------------------
\* Consequences.

QuorumsGrow == \A config \in Configs : \A s, t \in SUBSET Server :
                   s \subseteq t /\ IsQuorum(config, s) => IsQuorum(config, t)

QuorumsHaveMembers == \A config \in Configs : \A s \in SUBSET Server : IsQuorum(config, s) => \E j \in Server : j \in s

\* Two configurations overlap if the smallest majorities of two of their sets do not fit beside each other.
MajoritiesMeet == \A a, b \in Configs : \A x \in a, y \in b : \A all \in SUBSET Server :
                      /\ x \cup y \subseteq all
                      /\ ElectionQuorum[Cardinality(x)] + ElectionQuorum[Cardinality(y)] > Cardinality(all)
                      => Overlap(a, b)

HandedOutInLog == \A i \in Server : everHandedOut[i] <= Len(log[i])

LeaderHasTerm == \A i \in Server : role[i] # Raft!Follower => currentTerm[i] >= 1

TermsBounded == \A i \in Server : \A k \in DOMAIN log[i] : log[i][k].term <= currentTerm[i]

TermsSorted == \A i \in Server : \A a, b \in DOMAIN log[i] : a <= b => log[i][a].term <= log[i][b].term

NoRivalLeader == \A m \in Sent("AppendEntries") : m.term = currentTerm[m.to] => role[m.to] # Raft!Leader

\* So a follower may keep the entries that it has, where the spec overwrites them.
SameTermSameEntry ==
    \A m \in Sent("AppendEntries") : \A k \in DOMAIN m.entries :
        m.prevLogIndex + k <= Len(log[m.to]) /\ log[m.to][m.prevLogIndex + k].term = m.entries[k].term
            => log[m.to][m.prevLogIndex + k] = m.entries[k]

\* The log that HandleAppendEntries makes, entry by entry. The solver gets lost in the axioms on sequences.
ReplacedLog ==
    \A m \in Sent("AppendEntries") : m.prevLogIndex <= Len(log[m.to]) =>
        LET New(i) == SubSeq(log[i], 1, m.prevLogIndex) \o m.entries
        IN /\ Len(New(m.to)) = m.prevLogIndex + Len(m.entries)
           /\ \A k \in 1..(m.prevLogIndex + Len(m.entries)) :
                  New(m.to)[k] = IF k <= m.prevLogIndex THEN log[m.to][k] ELSE m.entries[k - m.prevLogIndex]

\* So a follower need compare only the last entry of a snapshot.
LastDecides ==
    \A m \in Sent("AppendEntries") : \A k \in DOMAIN m.entries :
        LET n == Len(m.entries)
        IN m.prevLogIndex = 0 /\ n <= Len(log[m.to]) /\ log[m.to][n].term = m.entries[n].term => log[m.to][k] = m.entries[k]

\* So compacted entries need no comparison, and no AppendEntries contradicts a committed entry.
LeadersHaveCommitted ==
    \A i \in Server, u \in Led : u >= currentTerm[i] => Agree(log[i], termLog[u], SurelyCommitted(i))

CommittedPrevious ==
    \A m \in Sent("AppendEntries") :
        m.term >= currentTerm[m.to] /\ m.prevLogIndex <= SurelyCommitted(m.to)
            => m.prevLogTerm = Raft!TermAt(log[m.to], m.prevLogIndex)

CommittedEntries ==
    \A m \in Sent("AppendEntries") : \A k \in DOMAIN m.entries :
        m.term >= currentTerm[m.to] /\ m.prevLogIndex + k <= SurelyCommitted(m.to)
            => log[m.to][m.prevLogIndex + k] = m.entries[k]

\* No server acknowledges more than its leader has, not even after the leader has restarted.
AckInLog ==
    \A m \in Sent("AppendEntriesResponse") : m.success /\ m.term = currentTerm[m.to] => m.matchIndex <= Len(log[m.to])

THEOREM SnapshotsInit /\ [][SnapshotsNext]_<<proofVars, snapshotVars>> =>
    [](/\ SnapshotsOK /\ Addressed /\ NoVoteInTermZero /\ QuorumsGrow /\ QuorumsHaveMembers /\ MajoritiesMeet
       /\ HandedOutInLog /\ HandedOutEarlier /\ LeaderHasTerm /\ TermsBounded /\ TermsSorted /\ NoRivalLeader
       /\ SameTermSameEntry /\ ReplacedLog /\ LastDecides /\ CommittedPrevious /\ CommittedEntries /\ AckInLog)
=============================================================================
