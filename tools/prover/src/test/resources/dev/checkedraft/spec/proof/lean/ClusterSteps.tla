------------------------------- MODULE Steps -------------------------------
\* The model from which TlcSteps makes pairs of cluster states. ClusterAgainstTlcTest adds the disjuncts of Next, with bounds.
EXTENDS ClusterProperties

VoterSets      == SUBSET Server \ {{}}
AllServers     == {Server}
SingleAndJoint == {{voters} : voters \in VoterSets} \cup {{Server, voters} : voters \in VoterSets}
Majority       == [n \in 1..Cardinality(Server) |-> n \div 2 + 1]

A == CHOOSE i \in Server : TRUE
B == CHOOSE i \in Server : i # A
V == CHOOSE value \in Value : TRUE

\* A run that takes every action. A random one would rarely reach a lease or a rejoin.
Script(k) ==
    \/ k = 0  /\ Stand(A, FALSE)
    \/ k = 1  /\ \E m \in Arriving("RequestVote") : Vote(B, m, FALSE)
    \/ k = 2  /\ \E m \in Arriving("RequestVoteResponse") : CountVote(A, m)
    \/ k = 3  /\ Save(A, 1)
    \/ k = 4  /\ SendEntries(A, B, 0, 1, 0, FALSE)
    \/ k = 5  /\ \E m \in Arriving("AppendEntries") : Follow(B, m, FALSE)
    \/ k = 6  /\ Save(B, 1)
    \/ k = 7  /\ \E r \in held : Respond(B, r, 1)
    \/ k = 8  /\ \E m \in Arriving("AppendEntriesResponse") : CountEntries(A, m)
    \/ k = 9  /\ Apply(A, 1)
    \/ k = 10 /\ InvokeRead(1)
    \/ k = 11 /\ BeginRound(A)
    \/ k = 12 /\ PassTime(B, 0, 3)
    \/ k = 13 /\ Ask(A, B, 3, 0)
    \/ k = 14 /\ \E m \in confirms : Confirm(B, m, 3)
    \/ k = 15 /\ \E m \in responses : Confirmed(A, m)
    \/ k = 16 /\ \E r \in rounds : ReadByRound(1, r)
    \/ k = 17 /\ \E r \in readIndexes : AnswerRead(A, r, 1)
    \/ k = 18 /\ InvokeRead(2)
    \/ k = 19 /\ ReadByLease(A, 2, 0)
    \/ k = 20 /\ Release(A)
    \/ k = 21 /\ AppendVoters(A, {{A}})
    \/ k = 22 /\ LoseDisk(B, 3)
    \/ k = 23 /\ NoteBarrier(A, B, 1, 3)
    \/ k = 24 /\ InvokeWrite(3, V)
    \/ k = 25 /\ \E w \in writes : AppendWrite(A, w)
    \/ k = 26 /\ Save(A, 3)
    \/ k = 27 /\ Apply(A, 3)
    \/ k = 28 /\ \E e \in appended : AnswerWrite(A, e)
    \/ k = 29 /\ PassTime(A, 3, 0)
    \/ k = 30 /\ \E b \in barriers : Admit(A, b)
    \/ k = 31 /\ Compact(A, 3)
    \/ k = 32 /\ SendEntries(A, B, 0, 3, 3, TRUE)
    \/ k = 33 /\ \E m \in Arriving("AppendEntries"), b \in admits : Rejoin(B, m, b)
    \/ k = 34 /\ InvokeWrite(4, V)
    \/ k = 35 /\ RefuseWrite(4)
    \/ k = 36 /\ StepDown(A)
    \/ k = 37 /\ Crash(A, FALSE)

\* No step of the cluster: it makes each property false in some states.
Damage == \E what \in 1..9 :
    /\ answers'  = CASE what = 1 -> {[a EXCEPT !.invoked = 0] : a \in answers}
                     [] what = 2 -> {[a EXCEPT !.outcome = "REFUSED"] : a \in answers}
                     [] what = 3 -> {[a EXCEPT !.index = @ + 1] : a \in answers}
                     [] OTHER    -> answers
    /\ writes'   = IF what = 4 THEN {} ELSE writes
    /\ reads'    = IF what = 5 THEN 0..invoked ELSE reads
    /\ appended' = IF what = 6 THEN {} ELSE appended
    /\ leaders'  = IF what = 7 THEN {} ELSE leaders
    /\ chosen'   = IF what = 8 THEN << >> ELSE chosen
    /\ log'      = IF what = 9 /\ log[A] # << >> THEN [log EXCEPT ![A][1].value = V] ELSE log
    /\ UNCHANGED <<currentTerm, votedFor, role, commitIndex, votesGranted, votesRefused, matchIndex, messages, votes>>
    /\ UNCHANGED <<offered, commits, diskVars, rejoinVars, leaseVars, invoked, pending, readIndexes>>

\* Constructs that Raft.tla does not use, each by itself.
OfBoolean        == \A b \in BOOLEAN : \E i \in Server : isOpened[i] = b
OfAnyType        == \E i \in Server : isRejoining' = Set(isRejoining, i, TRUE) /\ start' # Set(start, i, 0)
OfPrimedOperator == \E i \in Server : Time(i)' > Time(i)
OfUnchanged      == \A i \in Server : UNCHANGED Time(i)
OfQuorumSizes    == \E n \in DOMAIN ElectionQuorum : ElectionQuorum[n] + CommitQuorum[n] = invoked
OfSubstitution   == Held!Send({})
OfValueUnion     == \E k \in DOMAIN chosen : chosen[k].value \notin Configurations \cup {NoOp}
OfConfigUnion    == \A c \in Configurations \cup {Initial} : \E voters \in c : Cardinality(voters) > invoked
OfConversion     == \E i \in Server : Guard!IsQuorumFor(i, {i})
OfNestedRecord   == \E b \in barriers : b.at = [index |-> Len(chosen), term |-> 1]
=============================================================================
