------------------------ MODULE ClusterFactsInduction -----------------------
(***************************************************************************)
(* The proof of ClusterFacts, with the steps and histories of              *)
(* ClusterInduction. The claims here connect the two.                      *)
(***************************************************************************)
EXTENDS ClusterInduction, ClusterFacts

\* Entry k of server j is also in the log of the leader of its term.
Matches(j, k) == k <= Len(log[j]) /\ Has(Tip(currentTerm[j]), At(log[j][k].term, k))

----------------------------------------------------------------------------
\* Roles, terms and votes.

VotersFor(term, i) == {j \in Server : \E v \in votes : v.from = j /\ v.for.term = term /\ v.for.from = i}

WinnerWasElected == \A l \in leaders : \E r \in elected : r.term = l[1] /\ r.from = l[2]

ElectedByAQuorum == \A r \in elected : IsQuorum(P!VotersAt(r.last), VotersFor(r.term, r.from))

WinnerHadAQuorum == \A l \in leaders : \E config \in P!Configs : IsQuorum(config, VotersFor(l[1], l[2]))

----------------------------------------------------------------------------
\* Logs.

WrittenHasLeader == \A p \in written : p.term > 0 => \E j \in Server : <<p.term, j>> \in leaders

ChosenIsPath == \A k, n \in DOMAIN chosen : k <= n => Has(At(chosen[n].term, n), At(chosen[k].term, k))

DoneEntryIsChosen == \A u, t \in Nat, k \in DOMAIN chosen : Done(u, t, k) => chosen[k].term = t /\ chosen[k].value = valueAt[At(t, k)]

NoOpBeginsTerm == \A p, q \in P!Position : Has(p, q) /\ p.index = q.index + 1 /\ p.term # q.term => valueAt[p] = NoOp

ChangeFollowsCommit == \A p, q \in P!Position :
    Has(q, p) /\ p # q /\ valueAt[p] \in Configurations /\ valueAt[q] \in Configurations => p.index <= Len(chosen) /\ Reaches(q.term, p.index)

----------------------------------------------------------------------------
\* Commits. A leader's commit index may count entries that it has only in memory.

CommitIsWritten == \A i \in Server : Leads(i) /\ commitIndex[i] > applied[i] => At(currentTerm[i], commitIndex[i]) \in written

LeaderHasNotLeft == \A i \in Server, r \in elected : Leads(i) /\ P!VoteOf(i, r) \in votes => r.term <= currentTerm[i]

CountedIsKept == \A i \in Server : Leads(i) /\ commitIndex[i] > applied[i] => ~P!IsDropped(At(currentTerm[i], commitIndex[i]))

CommitIsKept == \A i \in Server : \A k \in DOMAIN log[i] :
    k <= commitIndex[i] => \E p \in written : ~P!IsDropped(p) /\ Has(p, At(log[i][k].term, k))

TopHasLeader == top > 0 => \E j \in Server : <<top, j>> \in leaders

LeadersAreBelowTop == \A l \in leaders : l[1] <= top

TopReachesChosen == Len(chosen) > 0 => Reaches(top, Len(chosen))

ApplierRemains == Len(chosen) > 0 => \E j \in Server : (IF start[j] > 0 THEN Len(chosen) ELSE applied[j]) >= Len(chosen)

CommittedWasAcked == \A c \in committed : c.index > 0 =>
    \E config \in P!Configs, s \in SUBSET Server : IsQuorum(config, s) /\ \A j \in s : P!AckOf(j, c) \in acks

AckerHasChosen == \A a \in acks : a.at \in committed /\ ~isRejoining[a.from] =>
    a.at.index <= saved[a.from] /\ \A k \in DOMAIN chosen : k <= a.at.index => log[a.from][k] = chosen[k]

HoldersAreAQuorum == Len(chosen) > 0 => \E config \in P!Configs : IsQuorum(config, ChosenHolders)

----------------------------------------------------------------------------
\* Acknowledgements.

MatchedStays == \A j \in Server : \A k \in DOMAIN log[j] : Matches(j, k) /\ currentTerm'[j] = currentTerm[j] /\ ~isRejoining'[j] =>
    /\ k <= saved[j] => k <= saved'[j]
    /\ k <= saved[j] \/ (\E r \in held' : r.from = j) => k <= Len(log'[j]) /\ log'[j][k].term = log[j][k].term

HeldMatches == \A r \in held : r.success /\ r.term = currentTerm[r.from] /\ r.matchIndex > 0 => Matches(r.from, r.matchIndex)

HeldPrefixMatches == \A j \in Server : \A k, n \in DOMAIN log[j] : k <= n /\ Matches(j, n) => Matches(j, k)

BarrierFollowsSuccess == \A b \in barriers, m \in Successes : P!IsAwaited(b) /\ m.from = b.for =>
    P!IsDropped(b.at) \/ ~P!AtLeast(At(m.term, m.matchIndex), b.at)

SuccessMatches == \A r \in Successes : ~isRejoining[r.from] /\ r.term = currentTerm[r.from] /\ r.matchIndex > 0 => Matches(r.from, r.matchIndex)

----------------------------------------------------------------------------
\* Rejoining.

AdmitIsInChosen == \A b \in admits : b.at.index <= Len(chosen)

----------------------------------------------------------------------------
\* Rounds and leases.

LeaseIsAtTop == \A i \in Server, drift \in Nat : HasLease(i, drift) => top <= currentTerm[i]

----------------------------------------------------------------------------
\* Clients.

Refusal(id) == [id |-> id, outcome |-> "REFUSED", index |-> 0, result |-> << >>, server |-> Nil, invoked |-> invoked]

----------------------------------------------------------------------------
\* Steps.

LeaseKeepsTop == \A j \in Server, drift \in Nat : HasLease(j, drift) => top' <= currentTerm[j]
=============================================================================
