------------------------ MODULE RaftStandingInduction ------------------------
(***************************************************************************)
(* Someone can win. In any reachable state, take servers that are `up`,    *)
(* and are a quorum by the last configuration of each of them. Then one of *)
(* them will stand for election, and has the votes of its quorum in a new  *)
(* term. That the timers let it be the first is not claimed.               *)
(*                                                                         *)
(* Who stands and who gets a vote is WillStand and IsAhead of RaftPace.    *)
(* With PreVote every server asks, so the same server can win there.       *)
(***************************************************************************)
EXTENDS RaftPace

IsBehind(j, i) == IsAhead(i, Len(log[j]), Raft!LastTerm(log[j]))

IsQuorumOf(i, up) == IsQuorum(Config(log[i]), up)
IsWhole(up)       == \A i \in up : IsQuorumOf(i, up)

HasTheVotes(i, up) == IsQuorum(Config(log[i]), {j \in up : ~IsBehind(i, j)})

\* A voter stands by its timer alone, and its request tells each server that is ahead of it.
Stands(i, up) == WillStand(i, \E j \in up : WillStand(j, FALSE) /\ IsBehind(j, i))

SomeoneCanWin == \A up \in SUBSET Server : \A some \in up : IsWhole(up) => \E i \in up : Stands(i, up) /\ HasTheVotes(i, up)

\* The variables of RaftPace play no part.
StandingInit == SnapshotsInit /\ (\E i \in Server : self = i) /\ heartbeatInterval = 1 /\ pipelines = FALSE
StandingNext == SnapshotsNext /\ UNCHANGED <<self, heartbeatInterval, pipelines>>

StandingOK == self \in Server /\ heartbeatInterval \in Nat /\ pipelines \in BOOLEAN

----------------------------------------------------------------------------
\* The server with the best log has the votes. It stands, or a voter with the same log does, if some server is a voter by
\* its own log.

IsBest(i, up) == i \in up /\ \A j \in up : ~IsBehind(i, j)

Latest(up) == CHOOSE i \in up : \A j \in up : Raft!LastTerm(log[i]) >= Raft!LastTerm(log[j])
Best(up)   == LET same == {j \in up : Raft!LastTerm(log[j]) = Raft!LastTerm(log[Latest(up)])}
              IN CHOOSE i \in same : \A j \in same : Len(log[i]) >= Len(log[j])

HasBest == \A up \in SUBSET Server : \A some \in up : IsBest(Best(up), up)

BestHasTheVotes == \A up \in SUBSET Server : \A i \in up : IsBest(i, up) /\ IsWhole(up) => HasTheVotes(i, up)

----------------------------------------------------------------------------
\* One is. Take the newest configuration that any of them goes by. Before its leader appended it, a quorum of the former
\* voters had acknowledged an entry after their own configuration. One of these is up, and a voter in both. It still has
\* that entry, so it goes by one of the two.

HasQuorum(t, k, n) == Any!HasQuorum(t, k, n)
CountedBy(t, k, n) == Any!CountedBy(t, k, n)

\* The entry at g is of the same term as the configuration at c, before it, and not before the former one.
IsBetween(t, c, g) == Any!GuardAt(termLog[t], c, g)

\* A leader that may change the voters has committed by those in force.
MayChange(i) ==
    /\ role[i] = Raft!Leader /\ LastConfig(log[i]) <= commitIndex[i]
    /\ commitIndex[i] \in DOMAIN log[i] /\ log[i][commitIndex[i]].term = currentTerm[i]

CommitsByLast ==
    \A i \in Server : MayChange(i) => IsQuorum(Config(log[i]), {j \in Server : j = i \/ matchIndex[i][j] >= commitIndex[i]})

SameConfig == \A i \in Server : Config(log[i]) = Any!Config(log[i], Len(log[i]))

CommitHasQuorum == \A i \in Server : MayChange(i) => HasQuorum(currentTerm[i], commitIndex[i], Len(log[i]))

IsOwnConfig(t, c) == c \in DOMAIN termLog[t] /\ termLog[t][c].term = t /\ termLog[t][c].value \in Configurations

IsBacked(t, c) == \E g \in Nat : IsBetween(t, c, g) /\ HasQuorum(t, g, c - 1)

NewConfigIsBacked ==
    \A t \in Led' : \A c \in DOMAIN termLog'[t] :
        IsOwnConfig(t, c)' =>
            t \in Led /\ (c \in DOMAIN termLog[t] \/ \E g \in Nat : IsBetween(t, c, g)' /\ HasQuorum(t, g, c - 1))

ConfigsAreBacked == \A t \in Led : \A c \in DOMAIN termLog[t] : IsOwnConfig(t, c) => IsBacked(t, c)

BackingIsChosen ==
    \A t \in Led : \A c \in DOMAIN termLog[t] : \A g \in Nat : IsOwnConfig(t, c) /\ HasQuorum(t, g, c - 1) => Chosen(t, g)

HoldersKeep ==
    \A t \in Led : \A g \in DOMAIN termLog[t] : \A v \in Server :
        Chosen(t, g) /\ termLog[t][g].term = t /\ Acked(t, v, g) => Agree(log[v], termLog[t], g)

Votes(v, config) == \E voters \in config : v \in voters

VotersIn(s, config) == {v \in s : Votes(v, config)}

OnlyVotersCount ==
    \A config \in Configs : \A s \in SUBSET Server : IsQuorum(config, s) => IsQuorum(config, VotersIn(s, config))

VotersMeet ==
    \A a, b \in Configs : \A s, t \in SUBSET Server :
        Any!Close(a, b) /\ IsQuorum(a, s) /\ IsQuorum(b, t) => \E v \in s : v \in t /\ Votes(v, a) /\ Votes(v, b)

\* Some server of a quorum of the configuration at c votes in it and in the one before, and has that one.
BackerIsUp ==
    \A t \in Led : \A c \in DOMAIN termLog[t] : \A up \in SUBSET Server :
        IsOwnConfig(t, c) /\ IsQuorum(termLog[t][c].value, up) =>
            \E v \in up, g \in DOMAIN termLog[t] :
                /\ IsBetween(t, c, g) /\ Agree(log[v], termLog[t], g)
                /\ Votes(v, termLog[t][c].value) /\ Votes(v, Any!Config(termLog[t], c - 1))

ConfigTerm(i) == Raft!TermAt(log[i], LastConfig(log[i]))
IsNewer(v, i) == ConfigTerm(v) > ConfigTerm(i) \/ (ConfigTerm(v) = ConfigTerm(i) /\ LastConfig(log[v]) > LastConfig(log[i]))

GoesByEither ==
    \A i, v \in Server : \A g \in Nat :
        LET t == ConfigTerm(i)
            c == LastConfig(log[i])
        IN /\ c > 0 /\ IsBetween(t, c, g) /\ Agree(log[v], termLog[t], g)
           => IsNewer(v, i) \/ Config(log[v]) = Config(log[i]) \/ Config(log[v]) = Any!Config(termLog[t], c - 1)

IsOwnVoter(v) == Votes(v, Config(log[v]))

VoterOrNewer ==
    \A i \in Server : \A up \in SUBSET Server :
        IsQuorumOf(i, up) => \E v \in up : IsOwnVoter(v) \/ IsNewer(v, i)

LatestConfig(up) == CHOOSE i \in up : \A j \in up : ConfigTerm(i) >= ConfigTerm(j)
Newest(up)       == LET same == {j \in up : ConfigTerm(j) = ConfigTerm(LatestConfig(up))}
                    IN CHOOSE i \in same : \A j \in same : LastConfig(log[i]) >= LastConfig(log[j])

IsNewest(i, up) == i \in up /\ \A v \in up : ~IsNewer(v, i)

HasNewest == \A up \in SUBSET Server : \A some \in up : IsNewest(Newest(up), up)

SomeVoter == \A up \in SUBSET Server : \A some \in up : IsWhole(up) => \E v \in up : IsOwnVoter(v)

THEOREM StandingInit /\ [][StandingNext]_<<proofVars, snapshotVars, self, heartbeatInterval, pipelines>> =>
    []SomeoneCanWin
=============================================================================
