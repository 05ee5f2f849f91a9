------------------------------- MODULE MCHunt -------------------------------
(***************************************************************************)
(* Raft within bounds, on a network that exposes mistakes. Nothing is ever *)
(* forgotten, and every message that Raft.tla lets a server send by now    *)
(* can be received, even if a correct receiver ignores it. MCRaft leaves   *)
(* those out, since it is for exhausting the unchanged spec.               *)
(*                                                                         *)
(* `messages` holds Raft's own messages, as the handlers send them. Two    *)
(* kinds are available before they are sent (Early): what a leader may     *)
(* send, and the response to a message that changes nothing in its         *)
(* receiver. MCRaft says why that adds no behavior, and SoundnessTest      *)
(* checks it.                                                              *)
(***************************************************************************)
EXTENDS RaftInduction, MCPrint, TLC

CONSTANTS
    MaxInputs,    \* at most this many timeouts, proposals and crashes in a run, together
    MaxSteps,     \* at most this many steps in a run, or Unlimited
    Unlimited,    \* a model value
    Early,        \* what is available before it is sent: {"sends", "answers"} or a subset
    Narrate       \* TRUE: `event` describes each step; FALSE: it stays empty

VARIABLES
    leaderships,  \* the last logs and commit indexes of leaders that no longer lead
    inputs,       \* the number of timeouts, proposals and crashes so far
    event         \* the last step, for readers of a run; hidden by ViewEvent

huntVars == <<proofVars, leaderships, inputs, event>>

----------------------------------------------------------------------------
\* All that a leader may have sent follows from its log and commit index.
Leadership(term, from, entries, commit) ==
    [term |-> term, from |-> from, log |-> entries, commitIndex |-> commit]

Leading == {Leadership(currentTerm[i], i, log[i], commitIndex[i]) : i \in {j \in Server : role[j] = Leader}}

\* After this step, leader i still has all it had, so its earlier state need not be kept.
LeadsOn(i) ==
    /\ role'[i] = Leader /\ currentTerm'[i] = currentTerm[i] /\ commitIndex'[i] >= commitIndex[i]
    /\ Len(log'[i]) >= Len(log[i]) /\ SubSeq(log'[i], 1, Len(log[i])) = log[i]

Ended == {Leadership(currentTerm[i], i, log[i], commitIndex[i]) :
              i \in {j \in Server : role[j] = Leader /\ ~LeadsOn(j)}}

\* To one server: any slice of the leader's log, with any commit index up to its own.
Appends(r, j) ==
    UNION {{AppendEntries(r.term, r.from, j, prev, TermAt(r.log, prev),
                          SubSeq(r.log, prev + 1, prev + count), commit) :
                count \in 0..(Len(r.log) - prev), commit \in 0..r.commitIndex} :
           prev \in 0..Len(r.log)}

Offered ==
    IF "sends" \in Early
    THEN UNION {UNION {Appends(r, j) : j \in Server \ {r.from}} : r \in leaderships \cup Leading}
    ELSE {}

\* Is m one of these messages? A changed SendAppendEntries may send others.
IsOffered(m, r) ==
    /\ m.term = r.term /\ m.from = r.from /\ m.to # r.from
    /\ m.prevLogIndex + Len(m.entries) <= Len(r.log)
    /\ m.prevLogTerm = TermAt(r.log, m.prevLogIndex)
    /\ m.entries = SubSeq(r.log, m.prevLogIndex + 1, m.prevLogIndex + Len(m.entries))
    /\ m.leaderCommit <= r.commitIndex

----------------------------------------------------------------------------
\* Responses, after this step, to messages that change nothing in their receiver.

\* Does the receiver refuse this request of its own term, or of an older one?
Refuses(m) ==
    CASE m.term < currentTerm'[m.to] -> TRUE
      [] m.term > currentTerm'[m.to] -> FALSE
      [] OTHER -> IF votedFor'[m.to] \notin {Nil, m.from} THEN TRUE
                  ELSE IF m.lastLogTerm = LastTerm(log'[m.to])
                       THEN m.lastLogIndex < Len(log'[m.to])
                       ELSE m.lastLogTerm < LastTerm(log'[m.to])

Refusals(requests) ==
    {RequestVoteResponse(currentTerm'[m.to], m.to, m.from, FALSE) : m \in {n \in requests : Refuses(n)}}

\* A server tells a leader of its own term whether the index of a heartbeat matches, and a
\* leader of an older term that there is a newer one.
Answers(r, j) ==
    IF currentTerm'[j] < r.term \/ (currentTerm'[j] = r.term /\ role'[j] # Follower) THEN {}
    ELSE LET Matches(k) == IF currentTerm'[j] > r.term THEN FALSE
                           ELSE IF k = 0 THEN TRUE
                           ELSE IF k > Len(log'[j]) THEN FALSE
                           ELSE log'[j][k].term = r.log[k].term
         IN {AppendEntriesResponse(currentTerm'[j], j, r.from, Matches(k), k) : k \in 0..Len(r.log)}

\* Replaces Raft's Send. It is the last conjunct of every action, so it sees the servers'
\* new state. Sending an AppendEntries does not change the servers.
HuntSend(new) ==
    LET leaders  == leaderships \cup Ended \cup Leading'
        requests == {m \in messages \cup new : m.type = "RequestVote"}
        appends  == {m \in new : m.type = "AppendEntries"}
        IsThere(m) == "sends" \in Early /\ \E r \in leaders : IsOffered(m, r)
    IN /\ leaderships' = leaderships \cup Ended
       /\ messages' = messages \cup {m \in new : m \in appends => ~IsThere(m)} \cup
              (IF "answers" \in Early /\ appends = {}
               THEN Refusals(requests)
                    \cup UNION {UNION {Answers(r, j) : j \in Server \ {r.from}} : r \in leaders}
               ELSE {})

\* The messages of a type, for the invariants, with those available before they are sent.
HuntSent(type) == {m \in messages : m.type = type} \cup (IF type = "AppendEntries" THEN Offered ELSE {})

----------------------------------------------------------------------------
Event(name, i, detail) == event' = IF Narrate THEN [action |-> name, node |-> i, detail |-> detail] ELSE <<>>

TimeOut == \E i \in Server : StartElection(i) /\ Event("StartElection", i, <<>>)

ClientRequest == \E i \in Server, value \in Value : Propose(i, value) /\ Event("Propose", i, value)

Crash == \E i \in Server : Restart(i) /\ Event("Restart", i, <<>>)

\* Adds a message only if SendAppendEntries was changed: all others are available anyway.
SendAppend ==
    \E i, j \in Server : \E prev \in 0..Len(log[i]) :
        \E count \in 0..(Len(log[i]) - prev), commit \in 0..Len(log[i]) :
            /\ SendAppendEntries(i, j, prev, count, commit)
            /\ messages' # messages
            /\ Event("SendAppendEntries", i, CHOOSE m \in messages' : m \notin messages)

Handler(m) ==
    CASE m.type = "RequestVote"           -> "HandleRequestVote"
      [] m.type = "RequestVoteResponse"   -> "HandleRequestVoteResponse"
      [] m.type = "AppendEntries"         -> "HandleAppendEntries"
      [] m.type = "AppendEntriesResponse" -> "HandleAppendEntriesResponse"

ReceiveMessage == \E m \in messages \cup Offered : Receive(m) /\ Event(Handler(m), m.to, m)

\* Steps that change neither a server nor a message are left out.
Changes == <<vars, leaderships>>' # <<vars, leaderships>>

HuntInit == ProofInit /\ leaderships = {} /\ inputs = 0 /\ event = <<>>

HuntNext ==
    /\ IF MaxSteps = Unlimited THEN TRUE ELSE TLCGet("level") <= MaxSteps
    /\ \/ inputs < MaxInputs /\ inputs' = inputs + 1 /\ (TimeOut \/ ClientRequest \/ Crash)
       \/ UNCHANGED inputs /\ (SendAppend \/ ReceiveMessage)
    /\ Changes
    /\ HistoryNext
    /\ TermLogNext

HuntSpec == HuntInit /\ [][HuntNext]_huntVars

----------------------------------------------------------------------------
Symmetry == Permutations(Server)

\* Hides `event`, which nothing reads.
ViewEvent == <<proofVars, leaderships, inputs>>
=============================================================================
