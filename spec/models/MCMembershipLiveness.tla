------------------------- MODULE MCMembershipLiveness -------------------------
(***************************************************************************)
(* Liveness while members change: MCLiveness, in which a leader may also   *)
(* append a configuration, at any time before the last term. Once it is    *)
(* calm, a change ends like any entry: a server that joined catches up,    *)
(* and after a leader that removed itself another one leads.               *)
(***************************************************************************)
EXTENDS MCLiveness, MCMembers

IsVoter(i) == Membership!IsVoter(i, log[i])

IsBehind(j, i) ==
    IF LastTerm(log[i]) = LastTerm(log[j]) THEN Len(log[j]) < Len(log[i]) ELSE LastTerm(log[j]) < LastTerm(log[i])

\* They are a quorum by the configuration of each.
MembersSuffice(servers) == \A i \in servers : Membership!IsQuorum(Membership!Config(log[i]), servers)

Electable(i) == Membership!IsQuorum(Membership!Config(log[i]), {j \in Up : ~IsBehind(i, j)})

\* The two reasons for which a server without a vote stands, as in the core. Its removal is not known to be committed.
IsLeaving(i) ==
    LET last == Membership!LastConfig(log[i])
    IN IF last > commitIndex[i] THEN Membership!IsVoter(i, SubSeq(log[i], 1, last - 1)) ELSE FALSE

\* Or it refuses a voter's requests for its log.
IsAhead(i) == \E j \in Up : IsVoter(j) /\ IsBehind(j, i)

\* Such a server waits so long that a voter who can win comes first. It leads until it has committed an entry, and
\* then a voter does.
MemberCanWin(i) ==
    /\ Electable(i)
    /\ IsVoter(i) \/ ((IsLeaving(i) \/ IsAhead(i)) /\ \A j \in Up : Electable(j) => ~IsVoter(j))

\* A leader of the last term would have no successor. No change makes the running servers too few.
ChangeMembers ==
    /\ \E i \in Server : \E config \in Others(i) :
           /\ currentTerm[i] < MaxTerm /\ Len(log[i]) <= DisturbedLog /\ Membership!IsQuorum(config, Up)
           /\ Membership!ChangeVoters(i, config)
    /\ UNCHANGED history
    /\ UNCHANGED <<restarts, event, calm, down>>

Goes ==
    /\ [][LiveNext \/ ChangeMembers]_liveVars
    /\ WF_liveVars(CalmComes)
    /\ WF_liveVars(calm /\ (Received \/ CalmElection))

MembersLiveSpec == MCInit /\ calm = FALSE /\ down = {} /\ Goes
=============================================================================
