------------------------------- MODULE MCReads -------------------------------
(***************************************************************************)
(* Reads within the bounds of MCRaft, one read at a time. ReadSpec has     *)
(* ReadIndex alone, LeaseSpec leases alone: neither needs the other.       *)
(* FollowerSpec adds one read at a follower, which may follow the other.   *)
(***************************************************************************)
EXTENDS MCRaft

VARIABLES reads, forwarded, promised, lease

Majority == Cardinality(Server) \div 2 + 1

\* Raft, as one that AnyRaft permits.
Reads == INSTANCE Reads WITH
    stored         <- log,
    ElectionQuorum <- [n \in {Cardinality(Server)} |-> Majority],
    CommitQuorum   <- [n \in {Cardinality(Server)} |-> Majority],
    Initial        <- {Server},
    Configurations <- {},
    OnAppend       <- TRUE

readVars == <<reads, forwarded, promised, lease>>
raftVars == <<vars, history, restarts>>

MCReadsInit == MCInit /\ Reads!ReadsInit

ReadNext ==
    \/ MCNext /\ Reads!KeepsPromises
    \/ /\ \/ reads = {} /\ \E i \in Server : Reads!StartRead(i, Reads!Arrival(i)) /\ Event("StartRead", i, <<>>)
          \/ \E read \in reads : Reads!KeepRead(read) /\ Event("KeepRead", read.leader, <<>>)
          \/ \E j \in Server, read \in reads :
                 /\ ~IsMajority(read.heard) /\ j \notin read.heard
                 /\ Reads!ConfirmRead(j, read) /\ Event("ConfirmRead", j, <<>>)
       /\ UNCHANGED raftVars

ReadSpec == MCReadsInit /\ [][ReadNext]_<<mcVars, readVars>>

FollowerNext ==
    \/ ReadNext
    \/ /\ \E i \in Server :
             \/ forwarded = {} /\ role[i] # Leader /\ Reads!ForwardRead(i) /\ Event("ForwardRead", i, <<>>)
             \/ /\ \A read \in reads : read.server = read.leader
                /\ \E arrival \in forwarded : arrival.server # i /\ Reads!StartRead(i, arrival)
                /\ Event("StartRead", i, <<>>)
       /\ UNCHANGED raftVars

FollowerSpec == MCReadsInit /\ [][FollowerNext]_<<mcVars, readVars>>

\* A lease ends as a whole, which keeps the model small.
LeaseNext ==
    \/ MCNext /\ Reads!KeepsPromises
    \/ /\ \E i \in Server :
             \/ \E j \in Server : Reads!Promise(i, j) /\ Event("Promise", j, <<>>)
             \/ Reads!EndLease(i, Server) /\ Event("EndLease", i, <<>>)
             \/ Reads!EndPromise(i) /\ Event("EndPromise", i, <<>>)
             \/ Reads!Transfer(i) /\ Event("Transfer", i, <<>>)
       /\ UNCHANGED raftVars

LeaseSpec == MCReadsInit /\ [][LeaseNext]_<<mcVars, readVars>>

ReadsAreCurrent   == Reads!ReadsAreCurrent
AnswersAreCurrent == Reads!AnswersAreCurrent
LeasesAreCurrent  == Reads!LeasesAreCurrent

\* Three terms are too many for a complete search. In these runs, the second term begins after the first has committed,
\* and the third after a read has arrived that must include all entries but one.
ReadBeforeThirdTerm ==
    /\ \A i \in Server : currentTerm[i] > 1 => Len(committed) > 0
    /\ \A i \in Server : currentTerm[i] > 2 => reads # {}
    /\ \A read \in reads : read.index = 1 /\ read.term # 2 /\ read.committed = MaxLog - 1

ViewReads == <<ViewEvent, readVars>>

----------------------------------------------------------------------------
\* What must be possible: each formula says that something never happens, and must fail.

\* A read is answered by a leader of the second term, after one of the first had committed something.
NeverAnsweredLater == \A read \in reads : ~(Reads!MayAnswer(read.leader, read) /\ read.term = 2 /\ read.committed > 1)

\* A server that leads again answers a read of its earlier term, before it has committed anything new.
NeverAnsweredKept ==
    \A read \in reads : ~(/\ read.term = 3 /\ role[read.leader] = Leader /\ ~Reads!KnowsCommitted(read.leader)
                          /\ Reads!MayAnswer(read.leader, read) /\ read.index <= commitIndex[read.leader])

\* A follower answers a read that must include every entry.
NeverAnsweredByFollower ==
    \A read \in reads : ~(read.server # read.leader /\ Reads!MayServe(read) /\ read.committed = MaxLog)

\* A leader has a lease after another had led.
NeverLeasedLater == \A i \in Server : ~(Reads!HasLease(i) /\ currentTerm[i] = 2 /\ commitIndex[i] > 1)
=============================================================================
