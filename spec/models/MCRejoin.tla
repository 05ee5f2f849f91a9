------------------------------ MODULE MCRejoin -------------------------------
(***************************************************************************)
(* Rejoin.tla with five servers. All its interleavings would be far too    *)
(* many, so a run is a sequence of moves. A move is a few steps of         *)
(* Rejoin.tla in a row, and takes a message only just before it matters:   *)
(*                                                                         *)
(* - A server saves an entry when the leader needs that for a commit, or   *)
(*   just before it stands or loses its disk. A longer log would otherwise *)
(*   only make it refuse more candidates.                                  *)
(* - A server votes when the candidate needs that to win, or just before   *)
(*   it loses its disk. An earlier vote would only keep it from saving.    *)
(* - A leader hears a Rejoin at once, which gives the lowest barrier.      *)
(*                                                                         *)
(* No test compares this with all interleavings. But each step is one of   *)
(* Rejoin.tla, so each run that TLC finds is a real one.                   *)
(***************************************************************************)
EXTENDS Rejoin, Sequences

CONSTANTS
    First,       \* leads term 1; all servers have its no-op, which is committed
    Candidates,  \* the servers that may stand after that
    Replaced,    \* the servers that may lose their disks
    MaxStart,    \* how often each of them may
    MaxTerm,
    BusyTerms,   \* the terms whose leaders write and commit; after the election of any other, only elections end
    MaxWrites    \* commands and changes of voters together

\* The last step, [action, node, detail], for the reader of a run. Its field `todo` has the remaining steps of the move, each
\* as <<action, server, argument>>. They are kept here so that a printed run does not repeat them at each step.
VARIABLE event

todo == event.todo

MCTerm  == 0..MaxTerm
MCIndex == 0..(MaxTerm + MaxWrites)

Take(action, i, x) ==
    CASE action = "StartElection"   -> StartElection(i)
      [] action = "Vote"            -> Vote(i, x)
      [] action = "BecomeLeader"    -> BecomeLeader(i)
      [] action = "Propose"         -> Propose(i)
      [] action = "ChangeVoters"    -> \E commit \in committed : ChangeVoters(i, x, commit)
      [] action = "Accept"          -> Accept(i, x, x)
      [] action = "Acknowledge"     -> Acknowledge(i, x)
      [] action = "Commit"          -> Commit(i, x)
      [] action = "Restart"         -> Restart(i, x)
      [] action = "LoseDisk"        -> LoseDisk(i)
      [] action = "HandleRejoin"    -> HandleRejoin(i, x, start[x])
      [] action = "InstallSnapshot" -> \E barrier \in barriers : barrier.for = i /\ InstallSnapshot(barrier, x.at, x.term)

Run(steps) ==
    /\ Take(steps[1][1], steps[1][2], steps[1][3])
    /\ event' = [action |-> steps[1][1], node |-> steps[1][2], detail |-> steps[1][3], todo |-> Tail(steps)]

----------------------------------------------------------------------------
\* Parts of moves

Step(action, i, x) == << <<action, i, x>> >>

\* The steps of all servers in the domain of a function, one server after the other.
RECURSIVE InTurn(_)
InTurn(steps) ==
    IF DOMAIN steps = {} THEN <<>>
    ELSE LET i == CHOOSE i \in DOMAIN steps : TRUE IN steps[i] \o InTurn([j \in DOMAIN steps \ {i} |-> steps[j]])

Saves(i, p) == (IF Has(last[i], p) THEN <<>> ELSE Step("Accept", i, p)) \o Step("Acknowledge", i, p)
CanSave(i, p) == role[i] # "Rejoining" /\ currentTerm[i] <= p.term /\ i \notin Holders(p)

\* The least sets of servers that complete a quorum.
Completing(config, present, others) ==
    LET enough == {some \in SUBSET others : IsQuorum(config, present \cup some)}
    IN {some \in enough : \A j \in some : some \ {j} \notin enough}

Leaders == {i \in Server : role[i] = "Leader"}
Rejoining == {i \in Server : role[i] = "Rejoining"}

----------------------------------------------------------------------------
\* Moves

Opening ==
    LET noOp == [term |-> 1, index |-> 1]
    IN Step("StartElection", First, <<>>)
       \o InTurn([j \in Server \ {First} |-> Step("Vote", j, [term |-> 1, from |-> First, last |-> Empty])])
       \o Step("BecomeLeader", First, <<>>)
       \o InTurn([j \in Server \ {First} |-> Step("Accept", j, noOp)])
       \o InTurn([j \in Server |-> Step("Acknowledge", j, noOp)])
       \o Step("Commit", First, noOp)

\* A command stands for the same voters appended again, which would only hold up the next change.
Writes(i) ==
    /\ Cardinality(written) - Cardinality(elected) <= MaxWrites
    /\ \/ Run(Step("Propose", i, <<>>))
       \/ \E config \in Configurations \ {Config(last[i])} : Run(Step("ChangeVoters", i, config))

Commits(i) ==
    \E p \in UpTo(last[i]) \ committed :
        \E some \in Completing(Config(last[i]), Holders(p), {j \in Server : CanSave(j, p)}) :
            Run(InTurn([j \in some |-> Saves(j, p)]) \o Step("Commit", i, p))

\* A leader loses entries that it has sent.
Crashes(i) == \E p \in UpTo(last[i]) \ {last[i]} : Run(Step("Restart", i, p))

Stands(i) ==
    /\ currentTerm[i] < MaxTerm
    /\ \E before \in {<<>>} \cup {Saves(i, p) : p \in {q \in written : CanSave(i, q) /\ q.term < MaxTerm}} :
           Run(before \o Step("StartElection", i, <<>>))

\* If this is the last move of a run, one quorum stands for all.
Wins(i) ==
    LET request == Request(i, currentTerm[i])
        choices == Completing(Config(last[i]), Counted(i), {j \in Server \ Counted(i) : ENABLED Vote(j, request)})
        isLast  == currentTerm[i] \notin BusyTerms /\ \A j \in Server \ {i} : role[j] # "Candidate"
    IN /\ role[i] = "Candidate" /\ choices # {}
       /\ \E some \in IF isLast THEN {CHOOSE one \in choices : TRUE} ELSE choices :
              Run(InTurn([j \in some |-> Step("Vote", j, request)])
                  \o Step("BecomeLeader", i, <<>>)
                  \o (IF isLast THEN <<>> ELSE InTurn([j \in Rejoining |-> Step("HandleRejoin", i, j)])))

\* The disk may leave behind either an acknowledgement or a vote.
LosesDisk(i) ==
    LET saved == {Saves(i, p) : p \in {q \in written \ committed : CanSave(i, q)}}
        voted == {Step("Vote", i, v.for) : v \in {w \in votes : w.from # i /\ w.for.term > 1 /\ w.for.from = w.from}}
    IN /\ start[i] < MaxStart
       /\ \E before \in {<<>>} \cup saved \cup voted :
              Run(before \o Step("LoseDisk", i, <<>>) \o InTurn([j \in Leaders \ {i} |-> Step("HandleRejoin", j, i)]))

Installs(i) == \E p \in written, r \in elected : Run(Step("InstallSnapshot", i, [at |-> p, term |-> r.term]))

Moves ==
    \/ \E i \in Server : Wins(i)
    \/ /\ \A r \in elected : r.term \in BusyTerms
       /\ \/ \E i \in Leaders : Writes(i) \/ Commits(i) \/ Crashes(i)
          \/ \E i \in Candidates : Stands(i)
          \/ \E i \in Replaced : LosesDisk(i)
          \/ \E i \in Rejoining : Installs(i)

MCInit == Init /\ event = [todo |-> Opening]
MCNext == IF todo = <<>> THEN Moves ELSE Run(todo)
MCSpec == MCInit /\ [][MCNext]_<<vars, event>>

\* No step reads a follower's acknowledgement of a committed entry, or the barrier of a server that will not rejoin
\* again.
View ==
    <<serverVars, logVars, votes, elected, committed, todo,
      {ack \in acks : ack.at \notin committed \/ role[ack.from] = "Leader"},
      {barrier \in barriers : role[barrier.for] = "Rejoining" \/ start[barrier.for] < MaxStart}>>

----------------------------------------------------------------------------
\* What must be possible: each formula says that something never happens, and must fail.

NeverTermGoesBack == \A vote \in votes : role[vote.from] = "Rejoining" \/ vote.for.term <= currentTerm[vote.from]

\* Index 2 is the lowest barrier. So a server that has rejoined, and goes by a joint configuration at that index, has
\* rejoined while that change was under way.
NeverLeadsAfterRejoinInChange ==
    \A i \in Leaders : ~(start[i] > 0 /\ Cardinality(Config(last[i])) = 2 /\ lastChange[last[i]].index = 2)
=============================================================================
