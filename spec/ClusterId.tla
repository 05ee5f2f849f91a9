----------------------------- MODULE ClusterId -----------------------------
(***************************************************************************)
(* How the host keeps clusters apart that have the same node names.        *)
(*                                                                         *)
(* Every frame carries a stamp. Its origin says which backup, if any, the  *)
(* cluster was restored from. Its ID is random, and is committed through   *)
(* the log. A node without entries probes its configured peers to learn    *)
(* which cluster it belongs to.                                            *)
(*                                                                         *)
(* Raft is coarse here. There are three fixed voters, so a quorum is a     *)
(* node and one peer. A request and its response are one step, and so is   *)
(* admission after disk loss, which Rejoin.tla covers. A timeout can       *)
(* expire at any moment. All processes have the same initial voters: the   *)
(* host ignores any others.                                                *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Voter,          \* the three node names
    Process,        \* one for each voter, and any that are left from another cluster
    Cluster,        \* names for the clusters, for the properties only
    Bootstrapped    \* the cluster that a node belongs to when it creates its own state

VARIABLES
    node,     \* by process, a record like Empty
    acked,    \* history: by cluster and process, the last committed index that it has acknowledged
    mixed     \* history: has a member accepted a frame of another cluster? "no", "withoutId" or "withIds"

historyVars == <<acked, mixed>>
vars == <<node, historyVars>>

None == <<>>
NoAnswers == [q \in Voter |-> 0]

Empty ==
    [role    |-> "empty",      \* or "follower", "leader", or "suspended": a member that acts as an empty node
     origin  |-> "initial",    \* any other origin is durable only once the log is not empty
     id      |-> None,
     term    |-> 0,
     log     |-> <<>>,         \* includes the entries that a snapshot has replaced
     commit  |-> 0,            \* a leader's commit index
     target  |-> None,         \* the stamp of the cluster that an empty node rejoins
     barrier |-> 0,            \* the index that its snapshot must reach
     assumes |-> FALSE,        \* is it running with assumeNoNodeHasRun?
     start   |-> 1,            \* tells its starts in term 0 apart
     answers |-> NoAnswers,    \* by peer, the start that has answered NoState in this round
     before  |-> NoAnswers,    \* the same for the previous round
     cluster |-> Bootstrapped, \* history: the cluster that it really belongs to
     hasRun  |-> FALSE]        \* history: would assumeNoNodeHasRun be a mistake on an empty disk?

Entry(term, id) == [term |-> term, id |-> id]

Member(cluster, origin, term, log) ==
    [Empty EXCEPT !.role = "follower", !.cluster = cluster, !.origin = origin, !.term = term, !.log = log,
                  !.hasRun = TRUE]

IsMember(p) == node[p].role \in {"follower", "leader"}
Leads(p) == node[p].role = "leader"
InTermZero(p) == node[p].term = 0
HasEntries(p) == node[p].log # <<>>
HasAdopted(p) == ~HasEntries(p) /\ node[p].origin # "initial"

Become(p, state) == node' = [node EXCEPT ![p] = state] /\ UNCHANGED historyVars

----------------------------------------------------------------------------
\* The stamp and the filter

\* The first ID entry wins.
IdIn(log, upTo) ==
    LET indexes == {i \in 1..upTo : log[i].id # None}
    IN IF indexes = {} THEN None ELSE log[CHOOSE i \in indexes : \A j \in indexes : i <= j].id

Applied(state, upTo) == IF IdIn(state.log, upTo) = None THEN state ELSE [state EXCEPT !.id = IdIn(state.log, upTo)]

Id(p) == node[p].id
Stamp(p) == <<node[p].origin, Id(p)>>

Compatible(p, q) ==
    /\ node[p].origin = node[q].origin
    /\ None \notin {Id(p), Id(q)} => Id(p) = Id(q)

Accepts(p, q) == IsMember(p) /\ IsMember(q) /\ Compatible(p, q)

RecordContact(p, q) ==
    mixed' = IF node[p].cluster = node[q].cluster THEN mixed
             ELSE IF None \in {node[p].id, node[q].id} THEN "withoutId" ELSE "withIds"

----------------------------------------------------------------------------
\* Raft

LastTerm(p) == IF HasEntries(p) THEN node[p].log[Len(node[p].log)].term ELSE 0
UpToDate(p, q) == IF LastTerm(p) = LastTerm(q) THEN Len(node[p].log) >= Len(node[q].log) ELSE LastTerm(p) > LastTerm(q)
NextTerm(p, q) == 1 + IF node[p].term > node[q].term THEN node[p].term ELSE node[q].term

\* A node that has adopted an origin lacks the restored rows, so it must not lead.
GetsPreVote(p, q) == Accepts(p, q) /\ UpToDate(p, q) /\ ~HasAdopted(p)

\* p wins with q's vote. If it has no ID, its first entry proposes one.
Elect(p, q) ==
    LET term == NextTerm(p, q)
        id   == IF node[p].id = None THEN <<p, term>> ELSE None
    IN /\ GetsPreVote(p, q)
       /\ node' = [node EXCEPT ![p].role = "leader", ![p].term = term, ![p].commit = 0,
                               ![p].log = Append(@, Entry(term, id)), ![p].assumes = FALSE,
                               ![q].role = "follower", ![q].term = term, ![q].commit = 0]
       /\ RecordContact(p, q) /\ UNCHANGED acked

\* p leaves term 0, but its RequestVote is lost.
Campaign(p, q) ==
    /\ GetsPreVote(p, q) /\ InTermZero(p)
    /\ node' = [node EXCEPT ![p].term = NextTerm(p, q)]
    /\ RecordContact(p, q) /\ UNCHANGED acked

Extended(l) == Append(node[l].log, Entry(node[l].term, None))

Write(l) == Leads(l) /\ Become(l, [node[l] EXCEPT !.log = Extended(l)])

Follows(l, f) == Leads(l) /\ Accepts(l, f) /\ node[f].term <= node[l].term

\* A restored log begins with a snapshot, so this also makes an adopted origin durable.
Copied(l, f, log) ==
    Applied([node[f] EXCEPT !.role = "follower", !.term = node[l].term, !.log = log, !.commit = 0, !.assumes = FALSE],
            node[l].commit)

Committed(l, f, log) ==
    [node EXCEPT ![f] = Copied(l, f, log), ![l] = Applied([@ EXCEPT !.log = log, !.commit = Len(log)], Len(log))]

RecordCommit(l, f, index) ==
    /\ acked' = [acked EXCEPT ![node[l].cluster][l] = index, ![node[l].cluster][f] = index]
    /\ RecordContact(l, f)

\* f stores the leader's log, but its response is lost.
Replicate(l, f) ==
    /\ Follows(l, f)
    /\ node' = [node EXCEPT ![f] = Copied(l, f, node[l].log)]
    /\ RecordContact(l, f) /\ UNCHANGED acked

Commit(l, f) == Follows(l, f) /\ node' = Committed(l, f, node[l].log) /\ RecordCommit(l, f, Len(node[l].log))

----------------------------------------------------------------------------
\* Bootstrap: the same starts of all peers must answer NoState in two rounds.

MayBootstrap(e) == node[e].role = "empty" /\ node[e].target = None
AllAnswered(e) == \A q \in Voter \ {e} : node[e].answers[q] > 0
Created(e) == [Member(Bootstrapped, "initial", 0, <<>>) EXCEPT !.start = node[e].start]

HandleNoState(e, q) ==
    /\ MayBootstrap(e) /\ ~AllAnswered(e) /\ q \in Voter /\ InTermZero(q) /\ ~HasAdopted(q)
    /\ Become(e, [node[e] EXCEPT !.answers[q] = node[q].start])

EndRound(e) ==
    /\ MayBootstrap(e) /\ AllAnswered(e)
    /\ IF node[e].answers = node[e].before
       THEN Become(e, Created(e))
       ELSE Become(e, [node[e] EXCEPT !.before = node[e].answers, !.answers = NoAnswers])

AssumeNoNodeHasRun(e) == MayBootstrap(e) /\ ~node[e].hasRun /\ Become(e, [Created(e) EXCEPT !.assumes = TRUE])

----------------------------------------------------------------------------
\* Probes: what p does when q answers its StateRequest with HasState

AnswersAsLeader(q) == Leads(q) /\ node[q].id # None
Answers(q) == AnswersAsLeader(q) \/ (HasEntries(q) /\ node[q].origin # "initial")

\* A member without entries has acknowledged nothing, so it can still change clusters, whatever its term.
HearsOtherOrigin(p, q) == IsMember(p) /\ ~HasEntries(p) /\ Answers(q) /\ node[p].origin # node[q].origin

\* Otherwise its directory may be a leftover, and the node may have run on another one since.
MayAdopt(p) == node[p].assumes

\* It keeps its term and may vote. Only a leader's answer replaces an adopted origin.
Adopt(p, q) ==
    /\ HearsOtherOrigin(p, q) /\ MayAdopt(p)
    /\ HasAdopted(p) => AnswersAsLeader(q)
    /\ Become(p, [node[p] EXCEPT !.origin = node[q].origin, !.cluster = node[q].cluster])

\* It acts as an empty node that does not bootstrap. Its disk is unchanged until a snapshot arrives.
Suspend(p, q) == HearsOtherOrigin(p, q) /\ ~MayAdopt(p) /\ Become(p, [node[p] EXCEPT !.role = "suspended"])

FromDisk(p) ==
    IF HasEntries(p) THEN [node[p] EXCEPT !.role = "follower", !.commit = 0]
    ELSE [Created(p) EXCEPT !.term = node[p].term, !.assumes = node[p].assumes]

\* The answers have stopped.
Lapse(p) == (HasAdopted(p) \/ node[p].role = "suspended") /\ Become(p, FromDisk(p))

----------------------------------------------------------------------------
\* Rejoining

\* A barrier means nothing in another cluster.
ChooseTarget(e, l) ==
    /\ ~IsMember(e) /\ AnswersAsLeader(l) /\ node[e].target # Stamp(l)
    /\ Become(e, [node[e] EXCEPT !.target = Stamp(l), !.barrier = 0,
                                 !.answers = NoAnswers, !.before = NoAnswers, !.hasRun = TRUE])

Targets(e, l) == ~IsMember(e) /\ Leads(l) /\ node[e].target = Stamp(l)

\* The leader commits a barrier for e, with f's acknowledgement.
Admit(e, l, f) ==
    /\ Targets(e, l) /\ node[e].barrier = 0 /\ Follows(l, f)
    /\ node' = [Committed(l, f, Extended(l)) EXCEPT ![e].barrier = Len(Extended(l))]
    /\ RecordCommit(l, f, Len(Extended(l)))

\* The snapshot may be an older one that was delayed.
InstallSnapshot(e, l) ==
    /\ Targets(e, l) /\ node[e].barrier > 0
    /\ \E index \in node[e].barrier..node[l].commit :
           LET member == Member(node[l].cluster, node[l].origin, node[l].term, SubSeq(node[l].log, 1, index))
           IN Become(e, Applied([member EXCEPT !.start = node[e].start], index))

----------------------------------------------------------------------------
\* Faults

\* A crash can lose an ID that was applied but not yet checkpointed. The operator may drop assumeNoNodeHasRun.
Restart(p) ==
    /\ node[p].role # "empty"
    /\ \E id \in {node[p].id, None}, assumes \in {node[p].assumes, FALSE} :
           Become(p, [FromDisk(p) EXCEPT !.id = id, !.assumes = assumes, !.start = IF InTermZero(p) THEN @ + 1 ELSE @])

\* Also the restart of an empty node.
LoseDisk(p) == Become(p, [Empty EXCEPT !.start = node[p].start + 1, !.hasRun = node[p].hasRun])

\* A node of a restored cluster starts on a directory that it had created, but never used, before the restore.
StartOnLeftover(p) ==
    /\ HasEntries(p) /\ node[p].cluster # Bootstrapped /\ acked[Bootstrapped][p] = 0
    /\ Become(p, [Created(p) EXCEPT !.start = @ + 1])

----------------------------------------------------------------------------
\* Properties

\* No member accepts a frame of another cluster.
Isolated == mixed = "no"

\* Two restores of one backup have the same origin, so only this holds for them.
IsolatedWithIds == mixed # "withIds"

\* The filter never drops a frame between two nodes that have entries of the same cluster.
NoSplit ==
    Isolated => \A p, q \in Process :
        HasEntries(p) /\ HasEntries(q) /\ node[p].cluster = node[q].cluster => Compatible(p, q)

\* No node votes without the committed entries that it has acknowledged on an earlier disk.
NoAmnesia == Isolated => \A p \in Process : IsMember(p) => Len(node[p].log) >= acked[node[p].cluster][p]
=============================================================================
