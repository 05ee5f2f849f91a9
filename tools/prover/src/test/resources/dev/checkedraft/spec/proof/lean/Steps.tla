------------------------------- MODULE Steps -------------------------------
\* The model with which TlcSteps makes its runs. AgainstTlcTest adds its random formulas.
EXTENDS RaftMembershipProperties

VoterSets         == SUBSET Server \ {{}}
AllServers        == {Server}
SingleAndJoint    == {{voters} : voters \in VoterSets} \cup {{Server, voters} : voters \in VoterSets}

AbstractNext == Abstract!Next
MembersNext  == Members!Next

\* Kinds of steps, from which a run chooses.
Newest   == \A i \in Server : \E j \in Server : currentTerm'[i] <= currentTerm[j]
Calm     == Newest /\ \A i \in Server : role[i] # Follower => role'[i] # Follower \/ currentTerm'[i] > currentTerm[i]
Counts   == Calm /\ (matchIndex' # matchIndex \/ votesGranted' # votesGranted)
Votes    == Calm /\ votedFor' # votedFor
Copies   == Calm /\ \E i \in Server : role[i] # Leader /\ (log'[i] # log[i] \/ commitIndex'[i] > commitIndex[i])
Appends  == \E i \in Server : role[i] = Leader /\ log'[i] # log[i] /\ Len(log[i]) < commitIndex[i] + 2 /\ Len(log[i]) < 6
Disturbs == ~Calm
Replicates == \E m \in messages' \ messages :
                  /\ m.type = "AppendEntries" /\ m.term >= currentTerm[m.to]
                  /\ m.prevLogIndex <= Len(log[m.to]) /\ m.prevLogIndex + Len(m.entries) = Len(log[m.from])
                  /\ m.leaderCommit = commitIndex[m.from] /\ (log[m.to] # log[m.from] \/ commitIndex[m.to] < m.leaderCommit)

\* No step of Raft: it makes each property false in some states.
Damage == \E i, j \in Server, value \in Value :
    /\ messages' = {} /\ UNCHANGED <<votedFor, candidateVars>>
    /\ \E what \in 1..5 :
           /\ currentTerm' = IF what = 1 THEN [currentTerm EXCEPT ![i] = Min(@, currentTerm[j] - 1)] ELSE currentTerm
           /\ role'        = IF what = 2 THEN [role EXCEPT ![i] = Leader] ELSE role
           /\ elected'     = IF what = 2 THEN elected \cup {<<currentTerm[i], i>>} ELSE elected
           /\ log'         = IF what = 3 /\ log[i] # << >> THEN [log EXCEPT ![i][1].value = value] ELSE log
           /\ committed'   = IF what # 4 THEN committed
                             ELSE IF committed # << >> THEN << >>
                             ELSE <<[entry |-> [term |-> 1, value |-> value], term |-> 0]>>
           /\ commitIndex' = IF what = 5 THEN [commitIndex EXCEPT ![i] = @ - 1] ELSE commitIndex
           /\ matchIndex'  = IF what = 4 THEN [matchIndex EXCEPT ![i] = NoMatch] ELSE matchIndex

SpecOfNext        == HistorySpec
SpecOfMembersNext == Init /\ HistoryInit /\ [][Members!Next /\ HistoryNext]_<<vars, history>>
=============================================================================
