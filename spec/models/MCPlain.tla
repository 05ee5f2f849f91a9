------------------------------ MODULE MCPlain -------------------------------
(***************************************************************************)
(* Raft on its own network, message by message, with the bounds of MCRaft  *)
(* as guards. Only for tiny bounds: MCRaft is compared with it, and it     *)
(* catches mutants that need a message MCRaft does not offer.              *)
(***************************************************************************)
EXTENDS RaftInduction, MCPrint, TLC

CONSTANTS
    MaxTerm,      \* no election starts beyond this term
    MaxLog,       \* no log grows beyond this length, no-ops included
    MaxRestarts,  \* at most this many restarts that lose something, or Unlimited
    Unlimited     \* a model value

VARIABLE
    restarts      \* the number of restarts so far

PlainInit == ProofInit /\ restarts = 0

\* Whether the restart loses anything.
Lost == \E i \in Server : role'[i] # role[i] \/ commitIndex'[i] # commitIndex[i]

Crash(i) ==
    /\ IF MaxRestarts = Unlimited THEN TRUE ELSE restarts < MaxRestarts
    /\ Restart(i)
    /\ Lost
    /\ restarts' = IF MaxRestarts = Unlimited THEN restarts ELSE restarts + 1

PlainNext ==
    /\ \/ \E i \in Server :
              currentTerm[i] < MaxTerm /\ StartElection(i) /\ UNCHANGED restarts
       \/ \E i \in Server, value \in Value :
              Len(log[i]) < MaxLog /\ Propose(i, value) /\ UNCHANGED restarts
       \/ \E i, j \in Server : \E prevLogIndex \in 0..Len(log[i]) :
              \E count \in 0..(Len(log[i]) - prevLogIndex), leaderCommit \in 0..commitIndex[i] :
                  SendAppendEntries(i, j, prevLogIndex, count, leaderCommit) /\ UNCHANGED restarts
       \/ \E m \in messages :
              Receive(m) /\ Len(log'[m.to]) <= MaxLog /\ UNCHANGED restarts
       \/ \E i \in Server : Crash(i)
    /\ HistoryNext
    /\ TermLogNext

PlainSpec == PlainInit /\ [][PlainNext]_<<proofVars, restarts>>

Symmetry == Permutations(Server)

----------------------------------------------------------------------------
\* The same, except that leaders send everything as soon as they may (configurations say
\* `Send <- EagerSend`). That neither adds nor removes a state of the servers, because
\* nobody has to receive a message. It lies between PlainSpec and MCRaft.
EagerSend(new) ==
    messages' = messages \cup new \cup
        UNION {UNION {UNION {
            {AppendEntries(currentTerm'[i], i, j, prevLogIndex, TermAt(log'[i], prevLogIndex),
                           SubSeq(log'[i], prevLogIndex + 1, prevLogIndex + count), leaderCommit) :
                 count \in 0..(Len(log'[i]) - prevLogIndex), leaderCommit \in 0..commitIndex'[i]} :
              prevLogIndex \in 0..Len(log'[i])} :
              j \in Server \ {i}} :
              i \in {k \in Server : role'[k] = Leader}}

EagerNext ==
    /\ \/ \E i \in Server :
              currentTerm[i] < MaxTerm /\ StartElection(i) /\ UNCHANGED restarts
       \/ \E i \in Server, value \in Value :
              Len(log[i]) < MaxLog /\ Propose(i, value) /\ UNCHANGED restarts
       \/ \E m \in messages :
              Receive(m) /\ Len(log'[m.to]) <= MaxLog /\ UNCHANGED restarts
       \/ \E i \in Server : Crash(i)
    /\ HistoryNext
    /\ TermLogNext

EagerSpec == PlainInit /\ [][EagerNext]_<<proofVars, restarts>>

\* Hides termLog, which only the invariants of RaftInduction read.
ViewTermLog == <<vars, history, restarts>>
=============================================================================
