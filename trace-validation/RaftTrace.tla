------------------------------ MODULE RaftTrace ------------------------------
(***************************************************************************)
(* A trace is a behavior of Raft if each of its events is a step of the    *)
(* spec that agrees with everything the event reports. This module says    *)
(* which action each event is, and which fields are compared.              *)
(*                                                                         *)
(* FORMAT.md describes traces. dev.checkedraft.replay evaluates the events *)
(* one by one, each as the value of the variable `event`.                  *)
(*                                                                         *)
(*   Raft.tla               trace               Java (package core)        *)
(*   ---------------------  ------------------  -------------------------- *)
(*   an action's name       event               Action.label()             *)
(*   i, a parameter         node                RaftNode.id()              *)
(*   m, a handler's         msg                 Message, one record a kind *)
(*   the message sent by    msg                 Message.AppendEntries      *)
(*     SendAppendEntries                                                   *)
(*   messages' \ messages   sent                Ready.messages()           *)
(*   value, of Propose      value               RaftNode.propose(value)    *)
(*   currentTerm[i]         state.currentTerm   RaftNode.currentTerm()     *)
(*   votedFor[i]            state.votedFor      RaftNode.votedFor()        *)
(*     Nil                    null                null                     *)
(*   role[i]                state.role          RaftNode.role()            *)
(*   commitIndex[i]         state.commitIndex   RaftNode.commitIndex()     *)
(*   votesGranted[i]        state.votesGranted  RaftNode.votesGranted()    *)
(*   votesRefused[i]        state.votesRefused  RaftNode.votesRefused()    *)
(*   matchIndex[i][j]       state.matchIndex.j  RaftNode.matchIndex(j)     *)
(*   log[i]                 state.log           LogChange                  *)
(*     NoOp                   ""                  Entry.NO_OP              *)
(***************************************************************************)
EXTENDS Raft

\* The event to explain, a record. It has `event`, `node` and `value` as in the trace;
\* `msg`, `sent` and `state`, records of the fields that are known; `hasSent`, whether
\* the trace reports sent messages; `isWhole`, whether `msg` is a complete message that
\* was sent; and `observes`, the fields that the trace reports whenever they change.
VARIABLE event

i == event.node

----------------------------------------------------------------------------
\* Which action each event is: event X is the step XStep.

\* Does message m agree with everything that is known of it?
Agrees(m, known) ==
    LET fields == DOMAIN m
    IN \A field \in DOMAIN known :
           IF field \in fields THEN m[field] = known[field] ELSE FALSE

\* The messages that this event may have handled.
Candidates(type) == {m \in messages : m.type = type /\ m.to = i /\ Agrees(m, event.msg)}

\* The possible values of a parameter of SendAppendEntries.
OneOf(field, all) == IF field \in DOMAIN event.msg THEN {event.msg[field]} ELSE all

\* Next also bounds the arguments of this action, which matters if its own guards are edited.
BoundedSend(leader, j, prevLogIndex, count, leaderCommit) ==
    /\ SendAppendEntries(leader, j, prevLogIndex, count, leaderCommit)
    /\ prevLogIndex + count <= Len(log[leader])
    /\ leaderCommit <= commitIndex[leader]

StartElectionStep             == StartElection(i)
HandleRequestVoteStep         == \E m \in Candidates("RequestVote") : HandleRequestVote(i, m)
HandleRequestVoteResponseStep ==
    \E m \in Candidates("RequestVoteResponse") : HandleRequestVoteResponse(i, m)
ProposeStep                   == Propose(i, event.value) /\ event.value # NoOp
SendAppendEntriesStep         ==
    IF event.isWhole
    THEN /\ event.msg.to \in Server
         /\ BoundedSend(i, event.msg.to, event.msg.prevLogIndex, Len(event.msg.entries),
                        event.msg.leaderCommit)
    ELSE \E j \in Server \cap OneOf("to", Server) :
         \E prevLogIndex \in OneOf("prevLogIndex", 0..Len(log[i])) :
         \E count \in IF "entries" \in DOMAIN event.msg
                      THEN {Len(event.msg.entries)}
                      ELSE 0..(Len(log[i]) - prevLogIndex) :
         \E leaderCommit \in OneOf("leaderCommit", 0..commitIndex[i]) :
             BoundedSend(i, j, prevLogIndex, count, leaderCommit)
HandleAppendEntriesStep       == \E m \in Candidates("AppendEntries") : HandleAppendEntries(i, m)
HandleAppendEntriesResponseStep ==
    \E m \in Candidates("AppendEntriesResponse") : HandleAppendEntriesResponse(i, m)
RestartStep                   == Restart(i)

\* What is told of reads changes no server.
Reads == {"StartRead", "ConfirmRead", "AnswerRead", "LeaseRead"}

EventStep ==
    CASE event.event = "StartElection"               -> StartElectionStep
      [] event.event = "HandleRequestVote"           -> HandleRequestVoteStep
      [] event.event = "HandleRequestVoteResponse"   -> HandleRequestVoteResponseStep
      [] event.event = "Propose"                     -> ProposeStep
      [] event.event = "SendAppendEntries"           -> SendAppendEntriesStep
      [] event.event = "HandleAppendEntries"         -> HandleAppendEntriesStep
      [] event.event = "HandleAppendEntriesResponse" -> HandleAppendEntriesResponseStep
      [] event.event = "Restart"                     -> RestartStep
      [] event.event \in Reads                       -> UNCHANGED vars

----------------------------------------------------------------------------
\* Which fields are compared, and how. Each definition compares a step of the spec with
\* what the event reports. A field that the event lacks was unchanged if the trace
\* observes it; otherwise it is unknown.

Reports(field)  == field \in DOMAIN event.state
Observes(field) == field \in event.observes

Same(field, now, then) ==
    IF Reports(field) THEN now = event.state[field] ELSE Observes(field) => now = then

SameCurrentTerm  == Same("currentTerm", currentTerm'[i], currentTerm[i])
SameVotedFor     == Same("votedFor", votedFor'[i], votedFor[i])
SameRole         == Same("role", role'[i], role[i])
SameCommitIndex  == Same("commitIndex", commitIndex'[i], commitIndex[i])
SameVotesGranted == Same("votesGranted", votesGranted'[i], votesGranted[i])
SameVotesRefused == Same("votesRefused", votesRefused'[i], votesRefused[i])

\* For matchIndex, an event reports the servers whose value changed.
SameMatchIndex ==
    IF Reports("matchIndex")
    THEN \A j \in Server :
             IF j \in DOMAIN event.state.matchIndex
             THEN matchIndex'[i][j] = event.state.matchIndex[j]
             ELSE Observes("matchIndex") => matchIndex'[i][j] = matchIndex[i][j]
    ELSE Observes("matchIndex") => matchIndex'[i] = matchIndex[i]

\* For the log, an event reports an index and all entries from there on; those before it
\* are unchanged. (The cost does not grow with the log: logs share their common part,
\* and only the rest is compared. See tlc2.value.impl.LogValue.)
SameLog ==
    IF Reports("log")
    THEN IF event.state.log.from <= Len(log[i]) + 1
         THEN log'[i] = SubSeq(log[i], 1, event.state.log.from - 1) \o event.state.log.entries
         ELSE FALSE
    ELSE Observes("log") => log'[i] = log[i]

\* What all messages sent by the step have in common; for SendAppendEntries, all of the
\* message. A message that was sent before is not new. In replay that hides nothing,
\* because `messages` has only what the event may have handled.
SameSent ==
    LET new == messages' \ messages
        AllSent(known) == /\ \A m \in new : Agrees(m, known)
                          /\ \E m \in messages' : m.from = i /\ Agrees(m, known)
    IN CASE event.isWhole                     -> new \subseteq {event.msg} /\ event.msg \in messages'
         [] event.event = "SendAppendEntries" -> AllSent(event.msg)
         [] event.hasSent                     -> AllSent(event.sent)
         [] OTHER                             -> TRUE

Observed ==
    /\ SameCurrentTerm
    /\ SameVotedFor
    /\ SameRole
    /\ SameCommitIndex
    /\ SameVotesGranted
    /\ SameVotesRefused
    /\ SameMatchIndex
    /\ SameLog
    /\ SameSent

----------------------------------------------------------------------------
TraceInit == Init /\ event = "none"

TraceNext == EventStep /\ Observed /\ UNCHANGED event
=============================================================================
