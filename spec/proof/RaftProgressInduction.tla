------------------------ MODULE RaftProgressInduction ------------------------
(***************************************************************************)
(* A leader that stays, and whose messages arrive, commits.                *)
(*                                                                         *)
(* In any reachable state, take a leader, `self`, and a `group` of other   *)
(* servers, whose logs may be anything. From then on every step of the     *)
(* spec may happen: clients propose, voters change, logs are compacted,    *)
(* followers restart, and old messages arrive. Only the leader must stay.  *)
(*                                                                         *)
(* Time passes in rounds. A round may take any time. It ends once the      *)
(* leader has been ticked for a heartbeat interval, the caller has then    *)
(* sent the snapshots that the core offers, and the messages of earlier    *)
(* rounds between the leader and the group have arrived, in any order.     *)
(* After so many rounds one more index is `due`, until the end of the log  *)
(* is. So if rounds never cease, each entry is due at some time, and       *)
(* progress is an invariant: the group has what is due.                    *)
(*                                                                         *)
(* A call is its steps of the spec, and then an action that says what it   *)
(* returns. These demand of the core only the formulas of RaftPace.        *)
(***************************************************************************)
EXTENDS RaftPace

VARIABLES
    calm,      \* whether the rounds have begun
    group,     \* the servers that the leader reaches
    view,      \* for each of them, as in RaftPace, after the leader's last call
    due,       \* the index up to which the group must have the leader's log
    length,    \* the length of that log when this index became due
    round,     \* the rounds since then
    ticks,     \* for each server, the ticks in this round
    offeredTo, \* the servers for which the caller has asked for a snapshot after these ticks
    flight,    \* the messages between the leader and the group that have not arrived yet
    awaited    \* those of them that were sent before this round

specVars  == <<proofVars, snapshotVars>>
setting   == <<self, heartbeatInterval, pipelines, calm, group>>
clock     == <<due, length, round>>
roundVars == <<view, ticks, offeredTo, flight, awaited>>

Views  == [matchIndex : Nat, nextIndex : Nat, elapsed : Nat]
Inputs == [isTick : BOOLEAN, refused : Nat]

Stays == role[self] = Raft!Leader

IsRequest(m, j)  == m.type = "AppendEntries" /\ m.term = currentTerm[self] /\ m.from = self /\ m.to = j
IsResponse(m, j) == m.type = "AppendEntriesResponse" /\ m.term = currentTerm[self] /\ m.from = j /\ m.to = self

LastIndex(m) == m.prevLogIndex + Len(m.entries)

----------------------------------------------------------------------------
ProgressInit ==
    /\ SnapshotsInit
    /\ \E i \in Server : self = i
    /\ heartbeatInterval = 1 /\ pipelines = FALSE /\ calm = FALSE /\ group = {}
    /\ due = 0 /\ length = 0 /\ round = 0
    /\ view = [j \in Server |-> [matchIndex |-> 0, nextIndex |-> 0, elapsed |-> 0]]
    /\ ticks = [j \in Server |-> 0] /\ offeredTo = {} /\ flight = {} /\ awaited = {}

\* Before the rounds begin, the leader's calls may have done anything.
Prepare(j, any) ==
    /\ ~calm /\ view' = [view EXCEPT ![j] = any]
    /\ UNCHANGED <<specVars, setting, clock, ticks, offeredTo, flight, awaited>>

Choose(i, servers, interval, policy) ==
    /\ ~calm /\ interval >= 1
    /\ self' = i /\ group' = servers /\ heartbeatInterval' = interval /\ pipelines' = policy
    /\ UNCHANGED <<specVars, calm, clock, roundVars>>

Begin ==
    /\ ~calm /\ Stays
    /\ \A j \in group : view[j].matchIndex = matchIndex[self][j] /\ IsInLog(view[j], Len(log[self]))
    /\ calm' = TRUE /\ due' = 0 /\ length' = Len(log[self]) /\ round' = 0
    /\ ticks' = [j \in Server |-> 0] /\ offeredTo' = {} /\ flight' = {} /\ awaited' = {}
    /\ UNCHANGED <<specVars, self, heartbeatInterval, pipelines, group, view>>

\* Any step of the spec that does not depose the leader. Its snapshot never goes back, as in Compaction.compact.
Step ==
    /\ SnapshotsNext
    /\ UNCHANGED <<setting, clock, roundVars>>
    /\ calm => Stays' /\ compacted'[self] >= compacted[self]

\* The response r is the input of a call.
Arrives(r, j, new, input) ==
    IsResponse(r, j) /\ IF r.success THEN new.matchIndex >= r.matchIndex ELSE input.refused = r.matchIndex

\* A call of the leader returns, with m for follower j if `sends`. The caller sends m as it is.
Call(j, new, input, sends, m) ==
    /\ calm /\ j \in group /\ new.matchIndex = matchIndex[self][j]
    /\ IsRequest(m, j)
    /\ Paces([old |-> view[j], new |-> new, lastIndex |-> Len(log[self]), compacted |-> compacted[self],
              isTick |-> input.isTick, refused |-> input.refused,
              sent |-> [exists |-> sends, prevLogIndex |-> m.prevLogIndex, lastIndex |-> LastIndex(m)]])
    /\ view'    = [view EXCEPT ![j] = new]
    /\ ticks'   = [ticks EXCEPT ![j] = @ + (IF input.isTick THEN 1 ELSE 0)]
    /\ flight'  = {r \in flight : ~Arrives(r, j, new, input)} \cup {one \in {m} : sends}
    /\ awaited' = {r \in awaited : ~Arrives(r, j, new, input)}
    /\ UNCHANGED <<specVars, setting, clock, offeredTo>>

\* After the ticks, the caller asks for a snapshot, and sends it if there is one.
SendSnapshot(j, sends, m) ==
    /\ calm /\ j \in group /\ ticks[j] >= heartbeatInterval
    /\ IsRequest(m, j) /\ m.prevLogIndex = 0
    /\ Offers(view[j], [exists |-> sends, lastIndex |-> LastIndex(m)])
    /\ offeredTo' = offeredTo \cup {j}
    /\ flight'    = flight \cup {one \in {m} : sends}
    /\ UNCHANGED <<specVars, setting, clock, view, ticks, awaited>>

\* A call of follower j returns. Its input was m, and the caller sends r.
Answer(j, m, r) ==
    /\ calm /\ j \in group /\ IsRequest(m, j) /\ IsResponse(r, j) /\ IsAnswer(j, m, r)
    /\ flight'  = (flight \ {m}) \cup {r}
    /\ awaited' = awaited \ {m}
    /\ UNCHANGED <<specVars, setting, clock, view, ticks, offeredTo>>

\* At worst, the leader goes back from the end of its log by one entry in each exchange, which takes three rounds.
Enough == 3 * length + 2

EndRound ==
    /\ calm /\ group \subseteq offeredTo /\ awaited = {}
    /\ IF round < Enough
       THEN round' = round + 1 /\ UNCHANGED <<due, length>>
       ELSE round' = 0 /\ due' = Raft!Min(due + 1, length) /\ length' = Len(log[self])
    /\ ticks' = [j \in Server |-> 0] /\ offeredTo' = {} /\ awaited' = flight
    /\ UNCHANGED <<specVars, setting, view, flight>>

RoundSteps ==
    \/ \E j \in Server, any \in Views : Prepare(j, any)
    \/ \E i \in Server, servers \in SUBSET Server, interval \in Nat, policy \in BOOLEAN : Choose(i, servers, interval, policy)
    \/ Begin
    \/ \E j \in Server, new \in Views, input \in Inputs, sends \in BOOLEAN, m \in AnyMessage : Call(j, new, input, sends, m)
    \/ \E j \in Server, sends \in BOOLEAN, m \in AnyMessage : SendSnapshot(j, sends, m)
    \/ \E j \in Server, m, r \in messages : Answer(j, m, r)
    \/ EndRound

ProgressNext == Step \/ RoundSteps

----------------------------------------------------------------------------
\* What is claimed.

Replicates == calm => \A j \in group : matchIndex[self][j] >= due

\* As always, entries of earlier terms are committed with one of the leader's own, such as its no-op.
Commits ==
    calm /\ IsQuorum(Config(log[self]), group \cup {self}) =>
        \A k \in DOMAIN log[self] : k <= due /\ log[self][k].term = currentTerm[self] => commitIndex[self] >= k

----------------------------------------------------------------------------
\* The inductive invariant.

ProgressOK ==
    /\ self \in Server /\ heartbeatInterval \in Nat /\ pipelines \in BOOLEAN /\ calm \in BOOLEAN /\ group \subseteq Server
    /\ view \in [Server -> Views] /\ due \in Nat /\ length \in Nat /\ round \in Nat /\ ticks \in [Server -> Nat]
    /\ offeredTo \subseteq Server /\ flight \subseteq AnyMessage /\ awaited \subseteq AnyMessage

\* A leader has committed all that it can.
CommitsAll ==
    \A i \in Server : \A k \in DOMAIN log[i] : \A s \in SUBSET Server :
        /\ role[i] = Raft!Leader /\ log[i][k].term = currentTerm[i] /\ IsQuorum(Config(log[i]), s)
        /\ \A j \in s : j = i \/ matchIndex[i][j] >= k
        => commitIndex[i] >= k

\* A follower accepts what continues the part that is known to match.
Fits ==
    \A m \in Sent("AppendEntries") :
        /\ role[m.from] = Raft!Leader /\ m.term = currentTerm[m.from] /\ m.term = currentTerm[m.to]
        /\ m.prevLogIndex \in 1..matchIndex[m.from][m.to]
        => m.prevLogIndex <= Len(log[m.to]) /\ log[m.to][m.prevLogIndex].term = m.prevLogTerm

IsCalm ==
    /\ heartbeatInterval >= 1
    /\ calm => /\ role[self] = Raft!Leader /\ length <= Len(log[self]) /\ round <= Enough
               /\ \A j \in group : view[j].matchIndex <= matchIndex[self][j] /\ IsInLog(view[j], Len(log[self]))

HasDue == calm => \A j \in group : view[j].matchIndex >= due

\* A follower that lacks the next index gets it in time. Either the leader is going to send it a probe, or one is on its
\* way, or the response to one is. Each exchange that fails begins one entry earlier.
IsInTime(sent, prevLogIndex) == sent + 2 + 3 * prevLogIndex <= Enough

SendsThisRound(j) ==
    /\ j \notin offeredTo
    /\ NeedsSnapshot(view[j], compacted[self]) \/ (ticks[j] < heartbeatInterval /\ ticks[j] <= view[j].elapsed)

Helps(m, j) ==
    LET arrival == IF m \in awaited THEN round ELSE round + 1
        IsHeeded(index) == index <= due \/ pipelines \/ index + 1 >= view[j].nextIndex
    IN \/ IsRequest(m, j) /\ LastIndex(m) > due /\ IsHeeded(m.prevLogIndex) /\ IsInTime(arrival - 1, m.prevLogIndex)
       \/ IsResponse(m, j) /\ m.matchIndex > due /\
              IF m.success THEN arrival <= Enough ELSE IsHeeded(m.matchIndex) /\ IsInTime(arrival - 2, m.matchIndex)

OnTime ==
    calm /\ due < length => \A j \in group :
        \/ view[j].matchIndex > due
        \/ IsInTime(IF SendsThisRound(j) THEN round ELSE round + 1, view[j].nextIndex - 1)
        \/ \E m \in flight : Helps(m, j)

THEOREM ProgressInit /\ [][ProgressNext]_<<specVars, setting, clock, roundVars>> => [](Replicates /\ Commits)
=============================================================================
