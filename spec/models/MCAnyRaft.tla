------------------------------ MODULE MCAnyRaft ------------------------------
(***************************************************************************)
(* AnyRaft on a canonical network, like that of MCRaft: the handlers are   *)
(* AnyRaft's own, and `messages` holds facts from which messages follow.   *)
(* SoundnessTest checks that this is sound. The reasons, besides those in  *)
(* MCRaft:                                                                 *)
(*                                                                         *)
(* - Only the finest steps are offered: adopting a term, taking one entry, *)
(*   flushing, committing and leading. A larger step equals a sequence of  *)
(*   these, and the states between them are reachable in AnyRaft. A        *)
(*   property of steps that holds for each holds for the sequence, because *)
(*   none of them lets anything go back.                                   *)
(* - Refusals are not sent: they have no other effect than StepDown, or to *)
(*   tell a newer term, which a server that has sent a request may learn.  *)
(* - A follower's acknowledgement of all it has on disk of the leader's    *)
(*   log is available at once: an empty AppendEntries could have produced  *)
(*   it.                                                                   *)
(* - Unless "Less" or "Late" is offered, a leader believes everything it   *)
(*   is told, and commits everything it may, or nothing yet. A server that *)
(*   knows more can do everything that one who knows less can.             *)
(***************************************************************************)
EXTENDS AnyRaftProperties, MCAnyPrint

CONSTANTS
    MaxTerm,  \* no server goes beyond this term
    MaxLog,   \* no log grows beyond this length, no-ops included
    Offer,    \* which freedoms of AnyRaft are used; their names are below
    Forget,   \* the types of facts to drop once no server can react to them
    Narrate   \* TRUE: `event` describes each step; FALSE: it stays empty

\* What Offer may contain. What is not offered is done as in Raft.tla.
\*   "NoNoop"     a leader begins without a no-op
\*   "StepDown"   a candidate or leader becomes a follower in the same term
\*   "Late"       a leader commits less than it could
\*   "Less"       a leader raises matchIndex by less than was acknowledged
\*   "Answer"     a follower acknowledges all that it may, whatever the message
\*   "Batch"      a message has several entries and a commit index; snapshots, too
\*   "Heartbeat"  a heartbeat carries a commit index
\*   "Pipeline"   entries are flushed later
\*   "Restart"    a server crashes and restarts
\*   "Remember"   it remembers a commit index
\*   "Tear"       the crash leaves any part of what was being flushed
\*   "Half"       a crash in an election leaves the new term without the vote
\*   "Unmatch"    a leader forgets what another server holds
\*   "Raise"      a server goes to a newer term without standing in it
\*   "Resume"     a candidate comes back as one after a crash
\*   "Fetch"      a follower says what it holds without being asked
\*   "Remove"     a follower removes what conflicts before it has entries for its place
\*   "First"      a follower stores only the first entries of a message
\*   "ByTerm"     a leader counts an entry that a follower names by index and term
\*   "Extra"      a follower removes entries that its leader lacks
\*   "Withdraw"   a follower replaces its vote by one for itself
\*   "Unvote"     a candidate steps down and forgets its vote for itself
\*   "Voteless"   a candidate gives itself no vote; a leader forgets its vote
\*   "Learn"      a server learns the commit index from any other server
\*   "Before"     a leader commits by the voters before its last change; only in MCAnyMembers
\*   "Former"     a former leader counts late acknowledgements; requires Acknowledged <- MCAcknowledged
\*   "All"        a leader commits an entry of an earlier term that every server holds
Offers(freedom) == freedom \in Offer

VARIABLE event  \* the last step, for readers of a run; hidden by ViewEvent

mcVars == <<vars, history, event>>

----------------------------------------------------------------------------
\* The facts in `messages`.
RequestFact(m) ==
    [type |-> "RequestVote", term |-> m.term, from |-> m.from,
     lastLogIndex |-> m.lastLogIndex, lastLogTerm |-> m.lastLogTerm]

VoteFact(term, from, to) == [type |-> "Vote", term |-> term, from |-> from, to |-> to]

\* `from` had the first `index` entries of the log of leader `to` on disk.
AckFact(term, from, to, index) ==
    [type |-> "Ack", term |-> term, from |-> from, to |-> to, index |-> index]

\* `from` requested votes, and may still get a response.
AskedFact(from) == [type |-> "Asked", from |-> from]

\* What a leader last had in its term. Kept only once it no longer leads.
LeaderFact(term, from, entries, commit, match) ==
    [type |-> "Leader", term |-> term, from |-> from, log |-> entries, commitIndex |-> commit, match |-> match]

OfType(type) == {m \in messages : m.type = type}

Ended  == {LeaderFact(currentTerm[i], i, log[i], commitIndex[i], matchIndex[i]) :
              i \in {j \in Server : role[j] = Leader /\ ~(role'[j] = Leader /\ currentTerm'[j] = currentTerm[j])}}
Leading == {LeaderFact(currentTerm[i], i, log[i], commitIndex[i], matchIndex[i]) :
              i \in {j \in Server : role[j] = Leader}}

\* The length of the longest prefix of `entries` that j has after this step, also on disk.
Holding(j, entries) ==
    LET held == {k \in DOMAIN entries : HasTerm(log'[j], k, entries[k].term)
                                            /\ HasTerm(stored'[j], k, entries[k].term)}
    IN IF held = {} THEN 0 ELSE CHOOSE k \in held : \A other \in held : k >= other

Covered(m, acks) ==
    \E n \in acks : m.term = n.term /\ m.from = n.from /\ m.to = n.to /\ m.index < n.index

\* Can some server still react to fact m after this step?
Relevant(m) ==
    CASE m.type = "RequestVote" ->
             \E j \in Server \ {m.from} :
                 IF currentTerm'[j] = m.term
                 THEN votedFor'[j] = Nil \/ (Offers("Unvote") /\ role'[j] = Candidate)
                 ELSE currentTerm'[j] < m.term
      [] m.type = "Asked" -> Offers("Half") /\ currentTerm'[m.from] < MaxTerm
      [] m.type = "Vote" ->
             IF role'[m.to] = Candidate /\ currentTerm'[m.to] = m.term
             THEN m.from \notin votesGranted'[m.to] \/ Offers("Resume")
             ELSE FALSE
      [] m.type = "Ack" ->
             IF role'[m.to] = Leader /\ currentTerm'[m.to] = m.term
             THEN m.index > matchIndex'[m.to][m.from] \/ Offers("Unmatch") \/ Offers("Former")
             ELSE Offers("Former")
      [] m.type = "Leader" -> \E j \in Server \ {m.from} : currentTerm'[j] <= m.term

\* Replaces AnyRaft's definition.
MCAcknowledged(term, index) ==
    {j \in Server : \E m \in OfType("Ack") : m.term = term /\ m.from = j /\ index <= m.index}

\* Replaces AnyRaft's Send. It is the last conjunct of every action, so it sees the servers' new
\* state.
MCSend(new) ==
    LET ended    == OfType("Leader") \cup Ended
        leaders  == ended \cup Leading'
        asks     == {m \in new : m.type = "RequestVote"}
        votes    == {VoteFact(m.term, m.from, m.to) :
                        m \in {n \in new : n.type = "RequestVoteResponse" /\ n.voteGranted}}
        replied  == {AckFact(m.term, m.from, m.to, m.matchIndex) :
                        m \in {n \in new : n.type = "AppendEntriesResponse" /\ n.success}}
        holding  == UNION {{AckFact(r.term, j, r.from, Holding(j, r.log)) :
                               j \in {k \in Server \ {r.from} : role'[k] = Follower /\ currentTerm'[k] = r.term}} :
                           r \in leaders}
                    \cup IF Offers("Former")
                         THEN {AckFact(currentTerm'[i], i, i, Holding(i, log'[i])) : i \in {j \in Server : role'[j] = Leader}}
                         ELSE {}
        acks     == {m \in OfType("Ack") \cup replied \cup holding : m.index > 0}
        facts    == OfType("RequestVote") \cup {RequestFact(m) : m \in asks}
                        \cup OfType("Asked") \cup {AskedFact(m.from) : m \in asks}
                        \cup OfType("Vote") \cup votes \cup ended
                        \cup {m \in acks : ~Covered(m, acks)}
    IN messages' = {m \in facts : IF m.type \in Forget THEN Relevant(m) ELSE TRUE}

----------------------------------------------------------------------------
\* The messages that follow from the facts, as records of AnyRaft.tla.
RequestVoteMessage(m, j) == Basic!RequestVote(m.term, m.from, j, m.lastLogIndex, m.lastLogTerm)

VoteMessage(term, from, to, granted) == Basic!RequestVoteResponse(term, from, to, granted)

AppendMessage(r, j, prevLogIndex, count, leaderCommit) ==
    Basic!AppendEntries(r.term, r.from, j, prevLogIndex, TermAt(r.log, prevLogIndex),
                        SubSeq(r.log, prevLogIndex + 1, prevLogIndex + count), leaderCommit)

HeartbeatMessage(r, j, leaderCommit) ==
    [type |-> "Heartbeat", term |-> r.term, from |-> r.from, to |-> j, leaderCommit |-> leaderCommit]

AckMessage(m) == Basic!AppendEntriesResponse(m.term, m.from, m.to, TRUE, m.index)

\* One entry, or a commit index; with "Batch", any slice with any commit index.
Appends(r, j) ==
    {AppendMessage(r, j, prev, 1, 0) : prev \in 0..(Len(r.log) - 1)}
        \cup {AppendMessage(r, j, commit, 0, commit) : commit \in 1..r.commitIndex}
        \cup IF Offers("Batch")
             THEN UNION {{AppendMessage(r, j, prev, count, commit) :
                             count \in 0..(Len(r.log) - prev), commit \in 0..r.commitIndex} :
                         prev \in 0..Len(r.log)}
                      \cup {AppendMessage(r, j, 0, index, index) : index \in SnapshotIndexes(r.log, r.commitIndex)}
             ELSE {}

\* Whether appended entries are flushed at once.
Flushes == IF Offers("Pipeline") THEN {FALSE} ELSE {TRUE}

Noops == IF Offers("NoNoop") THEN BOOLEAN ELSE {TRUE}

\* The commit indexes to try for server i, which may commit up to `most`, if the spec permits.
Commits(i, most) == IF Offers("Late") THEN 0..MaxLog ELSE {commitIndex[i], most}

Indexes(index) == IF Offers("Less") THEN 1..MaxLog ELSE {index}

----------------------------------------------------------------------------
Event(name, i, detail) == event' = IF Narrate THEN [action |-> name, node |-> i, detail |-> detail] ELSE <<>>

Elect ==
    \E i \in Server : /\ currentTerm[i] < MaxTerm
                      /\ StartElection(i, FALSE, FALSE, FALSE, 0)
                      /\ Event("StartElection", i, <<>>)

ReceiveRequestVote ==
    \E m \in OfType("RequestVote"), granted \in BOOLEAN : \E j \in Server \ {m.from} :
        LET message == RequestVoteMessage(m, j)
        IN /\ HandleRequestVote(j, message, ~granted, granted)
           /\ Event("HandleRequestVote", j, message)

ReceiveVote ==
    \E m \in OfType("Vote") :
        LET message == VoteMessage(m.term, m.from, m.to, TRUE)
        IN /\ HandleRequestVoteResponse(m.to, message, Candidate, FALSE, FALSE, 0)
           /\ Event("HandleRequestVoteResponse", m.to, message)

LearnTerm ==
    \E i, j \in Server :
        /\ AskedFact(i) \in messages
        /\ currentTerm[j] > currentTerm[i]
        /\ LET message == VoteMessage(currentTerm[j], j, i, FALSE)
           IN /\ HandleRequestVoteResponse(i, message, Candidate, FALSE, FALSE, 0)
              /\ Event("HandleRequestVoteResponse", i, message)

Win ==
    \E i \in Server, noop \in Noops, flush \in Flushes :
        /\ Len(log[i]) < MaxLog \/ ~noop
        /\ \E commit \in Commits(i, Len(log[i]) + 1) : Lead(i, noop, flush, commit)
        /\ Event("Lead", i, <<>>)

ClientRequest ==
    \E i \in Server, value \in Value, flush \in Flushes :
        /\ Len(log[i]) < MaxLog
        /\ \E commit \in Commits(i, Len(log[i]) + 1) : Propose(i, value, flush, commit)
        /\ Event("Propose", i, value)

ReceiveAppend ==
    \E r \in OfType("Leader") \cup Leading : \E j \in Server \ {r.from}, flush \in Flushes :
        \E message \in Appends(r, j) :
            /\ r.term <= currentTerm[j]
            /\ \/ HandleAppendEntries(j, message, TRUE, TRUE, flush, commitIndex[j], FALSE, 0)
               \/ \E commit \in Commits(j, message.leaderCommit) :
                      HandleAppendEntries(j, message, TRUE, TRUE, flush, commit, FALSE, 0)
               \/ /\ Offers("Answer")
                  /\ \E append \in BOOLEAN, matches \in 1..MaxLog :
                         HandleAppendEntries(j, message, TRUE, append, flush, commitIndex[j], TRUE, matches)
            /\ Event("HandleAppendEntries", j, message)

ReceiveHeartbeat ==
    /\ Offers("Heartbeat")
    /\ \E r \in OfType("Leader") \cup Leading : \E j \in Server \ {r.from} :
           \E most \in 0..HeartbeatCommit(r.commitIndex, r.match[j]) : \E commit \in Commits(j, most) :
               LET message == HeartbeatMessage(r, j, most)
               IN /\ r.term <= currentTerm[j]
                  /\ HandleHeartbeat(j, message, TRUE, commit, FALSE, 0)
                  /\ Event("HandleHeartbeat", j, message)

ReceiveAck ==
    \E m \in OfType("Ack") : \E matches \in Indexes(m.index) :
        /\ m.from # m.to
        /\ \E commit \in Commits(m.to, Len(log[m.to])) :
               HandleAppendEntriesResponse(m.to, AckMessage(m), matches, commit, TRUE)
        /\ Event("HandleAppendEntriesResponse", m.to, AckMessage(m))

CommitLater ==
    \E i \in Server : /\ \E commit \in Commits(i, Len(log[i])) : AdvanceCommitIndex(i, commit)
                      /\ Event("AdvanceCommitIndex", i, <<>>)

FlushLater ==
    /\ Offers("Pipeline")
    /\ \E i \in Server : \E index \in 0..Len(log[i]) :
           /\ \E commit \in Commits(i, Len(log[i])) : Flush(i, index, commit)
           /\ Event("Flush", i, index)

Unmatch == Offers("Unmatch") /\ \E i, j \in Server : ForgetMatch(i, j, 0) /\ Event("ForgetMatch", i, j)

Raise ==
    /\ Offers("Raise")
    /\ \E i \in Server : /\ \E term \in 1..MaxTerm : RaiseTerm(i, term)
                         /\ Event("RaiseTerm", i, <<>>)

ComeBack ==
    /\ Offers("Resume")
    /\ \E i \in Server : /\ \E commit \in IF Offers("Remember") THEN 0..MaxLog ELSE {0} : Resume(i, commit)
                         /\ Event("Resume", i, <<>>)

\* What a leader acknowledges to itself matters only for "Former", with which MCSend adds it.
Fetch ==
    /\ Offers("Fetch")
    /\ \E i, j \in Server, matches \in 1..MaxLog :
           j # i /\ Acknowledge(i, j, matches) /\ Event("Acknowledge", i, matches)

Remove ==
    /\ Offers("Remove")
    /\ \E r \in OfType("Leader") \cup Leading : \E j \in Server \ {r.from}, flush \in Flushes :
           \E message \in Appends(r, j), index, length \in 0..MaxLog :
               /\ r.term <= currentTerm[j]
               /\ RemoveConflict(j, message, index, length, flush, 0)
               /\ Event("RemoveConflict", j, message)

StoreFirst ==
    /\ Offers("First")
    /\ \E r \in OfType("Leader") \cup Leading : \E j \in Server \ {r.from}, flush \in Flushes :
           \E message \in Appends(r, j) : \E count \in DOMAIN message.entries :
               /\ r.term <= currentTerm[j]
               /\ HandleFirstEntries(j, message, count, flush, commitIndex[j], FALSE, 0)
               /\ Event("HandleFirstEntries", j, message)

NameEntry ==
    /\ Offers("ByTerm")
    /\ \E i, j \in Server, matches \in 1..MaxLog :
           AcknowledgeByTerm(i, j, matches) /\ Event("AcknowledgeByTerm", i, matches)

RemoveMore ==
    /\ Offers("Extra")
    /\ \E i, j \in Server, length \in 0..MaxLog, flush \in Flushes :
           RemoveExtra(i, j, length, flush) /\ Event("RemoveExtra", i, length)

Withdraw == Offers("Withdraw") /\ \E i \in Server : WithdrawVote(i) /\ Event("WithdrawVote", i, <<>>)

Unvote == Offers("Unvote") /\ \E i \in Server : ForgetVote(i) /\ Event("ForgetVote", i, <<>>)

Voteless ==
    /\ Offers("Voteless")
    /\ \E i \in Server :
           \/ currentTerm[i] < MaxTerm /\ StartElectionWithoutVote(i) /\ Event("StartElectionWithoutVote", i, <<>>)
           \/ ForgetVoteAsLeader(i) /\ Event("ForgetVoteAsLeader", i, <<>>)

\* The message may have been sent as soon as the entry was known to be committed.
LearnCommit ==
    /\ Offers("Learn")
    /\ \E i \in Server, k \in DOMAIN committed :
           LET message == [type |-> "CommitIndex", term |-> committed[k].term, from |-> i, to |-> i,
                           commitIndex |-> k, commitTerm |-> committed[k].entry.term]
           IN HandleCommitIndex(i, message) /\ Event("HandleCommitIndex", i, message)

CountLate ==
    /\ Offers("Former")
    /\ \E i \in Server, term \in 1..MaxTerm, index, commit \in 1..MaxLog :
           CommitLate(i, term, index, commit) /\ Event("CommitLate", i, <<term, index>>)

CountAll ==
    /\ Offers("All")
    /\ \E i \in Server, commit \in 1..MaxLog : CommitHeldByAll(i, commit) /\ Event("CommitHeldByAll", i, commit)

GiveUp == Offers("StepDown") /\ \E i \in Server : StepDown(i) /\ Event("StepDown", i, <<>>)

\* A crash leaves what is on disk; with "Tear", it may also leave any part of a flush.
Left(i) ==
    {stored[i]} \cup IF Offers("Tear")
                     THEN {SubSeq(stored[i], 1, k) : k \in 0..Len(stored[i])}
                              \cup {SubSeq(log[i], 1, k) : k \in 0..Len(log[i])}
                     ELSE {}

Crash ==
    /\ Offers("Restart")
    /\ \E i \in Server :
           /\ \E term \in {currentTerm[i]} \cup (IF Offers("Half") THEN {currentTerm[i] + 1} ELSE {}),
                 entries \in Left(i), commit \in IF Offers("Remember") THEN 0..MaxLog ELSE {0} :
                  term <= MaxTerm /\ Restart(i, term, entries, commit)
           /\ Event("Restart", i, <<>>)

\* Steps that change neither a server nor a fact are left out.
Changes == vars' # vars

MCInit == Init /\ HistoryInit /\ event = <<>>

MCNext ==
    /\ \/ Elect
       \/ ReceiveRequestVote
       \/ ReceiveVote
       \/ LearnTerm
       \/ Win
       \/ ClientRequest
       \/ ReceiveAppend
       \/ ReceiveHeartbeat
       \/ ReceiveAck
       \/ CommitLater
       \/ FlushLater
       \/ GiveUp
       \/ Unmatch
       \/ Raise
       \/ ComeBack
       \/ Fetch
       \/ Remove
       \/ StoreFirst
       \/ NameEntry
       \/ RemoveMore
       \/ Withdraw
       \/ Unvote
       \/ Voteless
       \/ LearnCommit
       \/ CountLate
       \/ CountAll
       \/ Crash
    /\ Changes
    /\ HistoryNext

MCSpec == MCInit /\ [][MCNext]_mcVars

----------------------------------------------------------------------------
Symmetry == Permutations(Server)

\* Hides `event`, which nothing reads.
ViewEvent == <<serverVars, messages, history>>
=============================================================================
