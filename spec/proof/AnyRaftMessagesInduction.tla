---------------------- MODULE AnyRaftMessagesInduction ----------------------
(* Why AnyRaft keeps the rules of RaftMessages. The proof uses the claims of *)
(* AnyRaftInduction, which give most of each rule.                           *)
EXTENDS AnyRaftMessages

LateOK == replacing \subseteq Nat /\ late \subseteq Nat \X Server \X Server

----------------------------------------------------------------------------
\* Requests, and who sends what.

\* Rests on: AskMsg; a server asks only when it enters a term.
OneRequest == \A c, d \in Sent("RequestVote") :
                  c.term = d.term /\ c.from = d.from => c.lastLogTerm = d.lastLogTerm /\ c.lastLogIndex = d.lastLogIndex

\* Rests on: LogTerms, TermLogGrows.
AskedWritten == \A c \in Sent("RequestVote") :
                    \/ c.lastLogTerm = 0 /\ c.lastLogIndex = 0
                    \/ c.lastLogTerm \in Led /\ Has(termLog[c.lastLogTerm], c.lastLogTerm, c.lastLogIndex)

\* A leader began with the log that it advertised. Rests on: AskLog.
LeaderAsked == \A c \in Sent("RequestVote") :
                   <<c.term, c.from>> \in elected =>
                       c.lastLogTerm = LastTerm(began[c.term]) /\ c.lastLogIndex = Len(began[c.term])

VotedAsked == \A m \in Sent("RequestVoteResponse") :
                  m.voteGranted => \E c \in Sent("RequestVote") : c.term = m.term /\ c.from = m.to

FromLeader == \A m \in messages : m.type \in {"AppendEntries", "Heartbeat"} => <<m.term, m.from>> \in elected

----------------------------------------------------------------------------
\* Up to date.

\* A server gives up only what the leader of its term lacks. Rests on: as HasStays.
GivesUpLacking == \A j \in Server : \A t \in Led : \A k \in DOMAIN termLog[t] :
                      Holds(j, t, k) =>
                          \/ Holds(j, t, k)'
                          \/ /\ currentTerm'[j] \in Led /\ currentTerm'[j] \in replacing'
                             /\ t < currentTerm'[j] /\ ~Has(termLog[currentTerm'[j]], t, k)

ReplacingLed == replacing \subseteq Led

ReplacedStays == \A u \in Nat, t \in Led : \A k \in DOMAIN termLog[t] : ReplacedBy(u, t, k) => ReplacedBy(u, t, k)'

\* AckKept, with fewer leaders as an excuse.
AckHeld == \A t \in Led : \A k \in DOMAIN termLog[t] : termLog[t][k].term = t =>
               \A j \in Server : Acked(t, j, k) => Holds(j, t, k) \/ ReplacedBy(currentTerm[j], t, k)

\* So until a term's leader replaces an entry, it is enough to compare a request with one's own log.
LogDecides == \A v \in Server, term, lastTerm, lastIndex \in Nat :
                  /\ term >= currentTerm[v] /\ term \notin replacing
                  /\ lastTerm > LastTerm(log[v]) \/ (lastTerm = LastTerm(log[v]) /\ lastIndex >= Len(log[v]))
                  => MayVote(v, term, lastTerm, lastIndex)

\* A voter acknowledges nothing in an earlier term. Rests on: AckedBefore.
MayVoteStays == \A v \in Server, term, lastTerm, lastIndex \in Nat :
                    term <= currentTerm'[v] /\ MayVote(v, term, lastTerm, lastIndex) => MayVote(v, term, lastTerm, lastIndex)'

\* The same for the votes that were sent, and for those of leaders.
SentUpToDate == \A m \in Sent("RequestVoteResponse"), c \in Sent("RequestVote") :
                    m.voteGranted /\ <<m.term, m.from, m.to>> \notin late /\ c.term = m.term /\ c.from = m.to =>
                        MayVote(m.from, m.term, c.lastLogTerm, c.lastLogIndex)
OwnUpToDate == \A e \in elected : MayVote(e[2], e[1], LastTerm(began[e[1]]), Len(began[e[1]]))

\* A late vote comes after the election. Rests on: ReplacingLed, ElectorsVoted.
LateElectsNobody == \A b \in late : b[1] \in Led /\ (<<b[1], b[3]>> \in elected => b[2] \notin electors[b[1]])

----------------------------------------------------------------------------
\* The operators of RaftMessages mean what those of AnyRaftInduction do.

\* Terms for the plan's hints.
AckOf(t, s, k)                   == [term |-> t, from |-> s, index |-> k]
BallotOf(t, v, c)                == [term |-> t, from |-> v, for |-> c]
RequestOf(t, s, lastTerm, index) == [term |-> t, from |-> s, last |-> [term |-> lastTerm, index |-> index]]

SameTerms   == \A t \in Led : \A k \in DOMAIN termLog[t] : Rules!TermAt(t, k) = termLog[t][k].term
SameWritten == \A t \in Led : \A k \in DOMAIN termLog[t] : Rules!Written(t, k) <=> termLog[t][k].term = t

InAcks     == \A t \in Led, s \in Server : \A k \in DOMAIN termLog[t] : Acked(t, s, k) => Rules!Acked(s, t, k)

AllInAcks  == \A t \in Led, s \in Server, k \in Nat : AckedByAll(t, k) => s \in Rules!Holders(t, k)
AllOfAcks  == \A t \in Led, s \in Server, k \in Nat : Rules!HeldByAll(t, k) => Acked(t, s, k)

InWinners  == \A t \in Nat, s \in Server : <<t, s>> \in elected => \E l \in Winners \cap Requests : l.term = t /\ l.from = s
InRequests == \A m \in Sent("RequestVote") : \E c \in Requests : c.term = m.term /\ c.from = m.from
InVoters   == \A t \in Nat, s \in Server : <<t, s>> \in elected => \A v \in electors[t] : v \in Rules!Voters(t, s)

SameElects == \A t \in Led, last, n \in Nat : Elects(began[t], last, n) => ElectsBy(began[t], n)
SameChosen == \A t \in Led, k \in Nat : Chosen(t, k) => ChosenByLog(t, k) /\ (Configurations = {} => Rules!Chosen(t, k))
HeldIsKept == Rules!LeadersKeep
ChosenMayApply == \A t \in Led, k, n \in Nat : Chosen(t, n) /\ 1 <= k /\ k <= n => MayApply(termLog[t][k].term, k)
=============================================================================
