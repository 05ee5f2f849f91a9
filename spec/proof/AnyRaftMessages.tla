--------------------------- MODULE AnyRaftMessages ---------------------------
(***************************************************************************)
(* Every behavior of AnyRaft keeps the five rules of RaftMessages. This    *)
(* module says what that means; AnyRaftMessagesInduction has the proof.    *)
(*                                                                         *)
(* One step of AnyRaft can be several of RaftMessages: a sole voter asks,  *)
(* votes, leads and acknowledges at once. So each rule is stated as an     *)
(* invariant of all that has been sent. The history variables `elected`,   *)
(* `electors`, `began` and `termLog` are those of AnyRaftInduction.        *)
(***************************************************************************)
EXTENDS AnyRaftInduction

VARIABLES
    replacing,  \* history: the terms in which a server has given up an entry, because the term's leader lacks it
    late        \* history: the votes, as <<term, voter, candidate>>, that were first sent after that in their term

Granted == {<<m.term, m.from, m.to>> : m \in {r \in Sent("RequestVoteResponse") : r.voteGranted}}

\* Server j has the entry of term t at index k, in memory and on disk.
Holds(j, t, k) == Has(log[j], t, k) /\ Has(stored[j], t, k)
GivesUp(j) == \E k \in DOMAIN log[j] : LET t == log[j][k].term
                                       IN Holds(j, t, k) /\ ~(Has(log'[j], t, k) /\ Has(stored'[j], t, k))

LateInit == replacing = {} /\ late = {}
LateNext ==
    /\ replacing' = replacing \cup {currentTerm'[j] : j \in {i \in Server : GivesUp(i)}}
    /\ late'      = late \cup {b \in Granted' \ Granted : b[1] \in replacing}

RulesInit == ProofInit /\ LateInit
RulesNext == ProofNext /\ LateNext
RulesSpec == RulesInit /\ [][RulesNext]_<<proofVars, replacing, late>>

----------------------------------------------------------------------------
\* The variables of RaftMessages.

Position == [term : Nat, index : Nat]
Request  == [term : Nat, from : Server, last : Position]
Ballot   == [term : Nat, from : Server, for : Server]
Ack      == [term : Nat, from : Server, index : Nat]

\* A server leads from its election on, even if it never sends anything.
Winners == {l \in Request : /\ <<l.term, l.from>> \in elected
                            /\ l.last.term = LastTerm(began[l.term]) /\ l.last.index = Len(began[l.term])}

\* A sole server leads, although it sends no request.
Requests == Winners \cup {c \in Request : \E m \in Sent("RequestVote") :
                              /\ c.term = m.term /\ c.from = m.from
                              /\ c.last.term = m.lastLogTerm /\ c.last.index = m.lastLogIndex}

\* All votes but the late ones. A server's vote for itself counts once it leads.
Votes == {v \in Ballot : \/ <<v.term, v.from, v.for>> \in Granted \ late
                         \/ v.from = v.for /\ <<v.term, v.from>> \in elected /\ v.from \in electors[v.term]}

\* Successful responses, and what a leader had on its own disk.
Acks == {a \in Ack : a.term \in Led /\ a.index \in DOMAIN termLog[a.term] /\ Acked(a.term, a.from, a.index)}

Bases == [t \in Led |-> [k \in 1..Len(began[t]) |-> began[t][k].term]]

Rules == INSTANCE RaftMessages WITH asked <- Requests, voted <- Votes, led <- Winners, acked <- Acks, base <- Bases

----------------------------------------------------------------------------
\* Three rules do not mention quorums, and hold unchanged while members change.

KeepsVote ==
    /\ \A v, w \in Votes : v.term = w.term /\ v.from = w.from => v.for = w.for
    /\ \A v \in Votes : \E c \in Requests : c.term = v.term /\ c.from = v.for

\* The rules compare entries by their terms. All entries that are sent at one position also have one value.
KeepsLog ==
    /\ \A c, d \in Requests : c.term = d.term /\ c.from = d.from => c.last = d.last
    /\ \A c \in Requests : c.last.term < c.term /\ (c.last = Rules!Empty \/ Rules!Written(c.last.term, c.last.index))
    /\ \A l \in Winners : \A k \in 1..l.last.index : Bases[l.term][k] = Rules!TermAt(l.last.term, k)
    /\ \A m \in Sent("AppendEntries") \cup Sent("Heartbeat") : \E l \in Winners : l.term = m.term /\ l.from = m.from
    /\ \A m \in Sent("AppendEntries") :
           /\ m.prevLogIndex > 0 => Rules!MaySend(m.from, m.term, m.prevLogTerm, m.prevLogIndex)
           /\ \A k \in DOMAIN m.entries :
                  /\ Rules!MaySend(m.from, m.term, m.entries[k].term, m.prevLogIndex + k)
                  /\ m.entries[k] = termLog[m.entries[k].term][m.prevLogIndex + k]
    /\ \A m \in Sent("AppendEntriesResponse") : m.success /\ m.matchIndex > 0 => m.term \in Rules!Led

KeepsUpToDate == Rules!UpToDate

----------------------------------------------------------------------------
\* The other two count voters. While members change, a configuration in the leader's log takes the
\* place of `Initial`: see Decides and ChosenByFormer in AnyRaftInduction. Safety does not follow from
\* these variants alone, since they do not restrict the changes.

\* The configuration in force at index n may elect a leader with this log.
ElectsBy(entries, n) == Decides(entries, Len(entries) + 1, n)

KeepsLeader ==
    \A l \in Winners :
        IF Configurations = {}
        THEN IsElectionQuorum(Initial, Rules!Voters(l.term, l.from))
        ELSE \E n \in Nat : ElectsBy(began[l.term], n) /\ IsElectionQuorum(Config(began[l.term], n), Rules!Voters(l.term, l.from))

ChosenByVoters(t, k) ==
    LET last    == LastConfig(termLog[t], k)
        holders == Rules!Holders(t, k)
    IN /\ Rules!Written(t, k)
       /\ \/ \E n \in Nat : Decides(termLog[t], k, n) /\ IsCommitQuorum(Config(termLog[t], n), holders)
          \/ OnAppend /\ Has(termLog[t], t, last) /\ IsCommitQuorum(Config(termLog[t], last - 1), holders)

ChosenByLog(t, k) == ChosenByVoters(t, k) \/ Rules!HeldByAll(t, k)

MayApply(t, k) ==
    IF Configurations = {}
    THEN Rules!MayApply(t, k)
    ELSE \E u \in Led, n \in Nat : ChosenByLog(u, n) /\ k <= n /\ Rules!TermAt(u, k) = t

KeepsCommit ==
    /\ \A i \in Server : \A k \in 1..commitIndex[i] : MayApply(log[i][k].term, k)
    /\ \A m \in Sent("AppendEntries") \cup Sent("Heartbeat") : \A k \in 1..m.leaderCommit : MayApply(Rules!TermAt(m.term, k), k)
    /\ \A m \in Sent("CommitIndex") : MayApply(m.commitTerm, m.commitIndex)
    /\ Rules!LeadersKeep

KeepsDisks == \A s \in Server, t \in Led : \A k \in DOMAIN termLog[t] : Rules!MustKeep(s, t, k) => Holds(s, t, k)

----------------------------------------------------------------------------
\* An observer of messages learns of a leader only some time after its election. That is no reason for a
\* false alarm: "Up to date" holds even if only the leaders of the terms in `replacing` count as in between.
\* And such a leader has sent an AppendEntries, unless a follower takes the step RemoveExtra unprompted.

\* After term t and up to term u, such a leader lacked the entry that term t has at k.
ReplacedBy(u, t, k) == \E w \in Led : w \in replacing /\ t < w /\ w <= u /\ ~Has(termLog[w], t, k)

\* Server v may vote in a term for a log that ends at this position.
MayVote(v, term, lastTerm, lastIndex) ==
    \A t \in Led : \A k \in DOMAIN termLog[t] : t < term /\ termLog[t][k].term = t /\ Acked(t, v, k) =>
        \/ lastTerm > t \/ (lastTerm = t /\ lastIndex >= k)
        \/ ReplacedBy(term - 1, t, k)

UpToDateAsObserved ==
    \A v \in Votes, c \in Requests : c.term = v.term /\ c.from = v.for => MayVote(v.from, v.term, c.last.term, c.last.index)

ReplacingIsObserved ==
    [][\A i \in Server : GivesUp(i) =>
           \/ \E m \in Sent("AppendEntries") : m.term = currentTerm'[i]
           \/ \E j \in Server : RemoveExtra(i, j, Len(log'[i]), TRUE) \/ RemoveExtra(i, j, Len(log'[i]), FALSE)]_vars

THEOREM RulesSpec =>
    /\ [](KeepsVote /\ KeepsLeader /\ KeepsLog /\ KeepsUpToDate /\ KeepsCommit /\ KeepsDisks)
    /\ []UpToDateAsObserved /\ ReplacingIsObserved
=============================================================================
