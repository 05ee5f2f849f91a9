--------------------------- MODULE RaftTraceMembers ---------------------------
(***************************************************************************)
(* RaftTrace for traces in which members change. The actions that          *)
(* RaftMembership restates take the place of Raft's, by                    *)
(* RaftTraceMembers.cfg. Only ChangeVoters is new.                         *)
(***************************************************************************)
EXTENDS RaftReplay

Membership == INSTANCE RaftMembership

MemberStartElection(server)                  == Membership!StartElection(server)
MemberHandleRequestVoteResponse(server, m)   == Membership!HandleRequestVoteResponse(server, m)
MemberPropose(server, value)                 == Membership!Propose(server, value)
MemberHandleAppendEntriesResponse(server, m) == Membership!HandleAppendEntriesResponse(server, m)

\* LeaderCommit of RaftMembership.tla, fast where many entries are uncommitted. See LeaderCommitByMatch.
MemberLeaderCommit(leader, term, entries, match) ==
    LET Holders(index) == {leader} \cup {j \in Server \ {leader} : match[j] >= index}
        committable == {index \in {match[j] : j \in Server} \cup {Len(entries)} :
                            IF index > commitIndex[leader] /\ index <= Len(entries)
                            THEN /\ entries[index].term = term
                                 /\ Membership!IsQuorum(Membership!Config(entries), Holders(index))
                            ELSE FALSE}
    IN IF committable = {}
       THEN commitIndex[leader]
       ELSE CHOOSE index \in committable : \A other \in committable : index >= other
===============================================================================
