---------------------------- MODULE ClusterFacts ----------------------------
(***************************************************************************)
(* Lemmas for a user's own invariants of Cluster.tla. The cluster's proof  *)
(* is stated mostly over history variables. These restate what it knows    *)
(* over the variables that a user's formula has. ClusterFactsInduction     *)
(* proves them, and `raft invariant` builds on them.                       *)
(***************************************************************************)
EXTENDS ClusterProperties

\* A tautology, so it excludes no constants. The solver does not know that there is only one empty set.
ASSUME EmptySetIsUnique == \A config \in {Initial} \cup Configurations : \A voters \in config : voters = {} => {} \in config

AppendEntriesSent == {m \in messages : m.type = "AppendEntries"}
Successes         == {m \in messages : m.type = "AppendEntriesResponse" /\ m.success}

----------------------------------------------------------------------------
\* Roles, terms and votes.

RejoiningIsBlank == \A i \in Server : isRejoining[i] =>
    /\ start[i] > 0 /\ role[i] = Raft!Follower /\ currentTerm[i] = 0 /\ votedFor[i] = Nil /\ log[i] = << >>
    /\ commitIndex[i] = 0 /\ saved[i] = 0 /\ applied[i] = 0 /\ compacted[i] = 0

RejoinedIsOpened == \A i \in Server : start[i] > 0 => isOpened[i]

IndexesAreOrdered == \A i \in Server :
    compacted[i] <= applied[i] /\ applied[i] <= saved[i] /\ saved[i] <= Len(log[i]) /\ commitIndex[i] <= Len(log[i])

CampaignerVotedForItself == \A i \in Server : role[i] # Raft!Follower => votedFor[i] = i /\ currentTerm[i] > 0

CandidateIsSettled == \A i \in Server : role[i] = Raft!Candidate => IsSettled(i) /\ i \in votesGranted[i]

LeaderEndsInItsTerm == \A i \in Server : Leads(i) => Len(log[i]) > 0 /\ Raft!LastTerm(log[i]) = currentTerm[i]

VotesWereRequested == \A v \in votes : v.for.last.term < v.for.term /\ [from |-> v.for.from, for |-> v.for] \in votes

VotesAreRemembered == \A v \in votes : start[v.from] = 0 =>
    v.for.term <= currentTerm[v.from] /\ (v.for.term = currentTerm[v.from] => votedFor[v.from] = v.for.from)

OneVotePerTerm == \A v, w \in votes :
    v.from = w.from /\ v.for.term = w.for.term /\ start[v.from] = 0 => v.for.from = w.for.from

VoteIsRecorded == \A i \in Server : votedFor[i] # Nil =>
    \E v \in votes : v.from = i /\ v.for.term = currentTerm[i] /\ v.for.from = votedFor[i]

CountedVotesWereCast == \A i, j \in Server :
    j \in votesGranted[i] => VoteOf(j, currentTerm[i], i, Raft!LastTerm(log[i]), Len(log[i])) \in votes

WinnerKeepsItsTerm == \A l \in leaders : l[1] > 0 /\ (start[l[2]] = 0 => l[1] <= currentTerm[l[2]])

WinnerVotedForItself == \A l \in leaders : \E v \in votes : v.from = l[2] /\ v.for.from = l[2] /\ v.for.term = l[1]

----------------------------------------------------------------------------
\* Logs.

EntryTermsHadLeaders == \A i \in Server : \A k \in DOMAIN log[i] : \E j \in Server : <<log[i][k].term, j>> \in leaders

ChosenTermsHadLeaders == \A k \in DOMAIN chosen : \E j \in Server : <<chosen[k].term, j>> \in leaders

ChosenIsSorted == \A k, n \in DOMAIN chosen : k <= n => chosen[k].term <= chosen[n].term

LogsMatchChosen == \A i \in Server : \A n \in DOMAIN log[i] :
    n <= Len(chosen) /\ log[i][n].term = chosen[n].term => \A k \in 1..n : log[i][k] = chosen[k]

LeaderHasItsTerm == \A i, j \in Server : \A k \in DOMAIN log[j] :
    Leads(i) /\ log[j][k].term = currentTerm[i] => k <= Len(log[i]) /\ log[i][k] = log[j][k]

TermsBeginWithNoOp == \A i \in Server :
    /\ Len(log[i]) > 0 => log[i][1].value = NoOp
    /\ \A k, n \in DOMAIN log[i] : n = k + 1 /\ log[i][k].term # log[i][n].term => log[i][n].value = NoOp

ChosenTermsBeginWithNoOp ==
    /\ Len(chosen) > 0 => chosen[1].value = NoOp
    /\ \A k, n \in DOMAIN chosen : n = k + 1 /\ chosen[k].term # chosen[n].term => chosen[n].value = NoOp

OneChangeAtATime == \A i \in Server : \A k, n \in DOMAIN log[i] :
    k < n /\ log[i][k].value \in Configurations /\ log[i][n].value \in Configurations => k <= Len(chosen) /\ log[i][k] = chosen[k]

VoterSetsAreNotEmpty == \A i \in Server : Core!Config(log[i]) # {} /\ \A voters \in Core!Config(log[i]) : voters # {}

CommandsWereAppended == \A i \in Server : \A k \in DOMAIN log[i] : log[i][k].value \notin Configurations \cup {NoOp} =>
    \E e \in appended : e.index = k /\ e.term = log[i][k].term /\ e.value = log[i][k].value

----------------------------------------------------------------------------
\* Commits. A leader's commit index may count entries that it has only in memory.

LeaderCommitsItsTerm == \A i \in Server : Leads(i) /\ commitIndex[i] > applied[i] => log[i][commitIndex[i]].term = currentTerm[i]

CommitIsCounted == \A i \in Server : Leads(i) /\ commitIndex[i] > applied[i] =>
    Core!IsQuorum(Core!Config(log[i]), {j \in Server : j = i \/ matchIndex[i][j] >= commitIndex[i]})

CommittedLogsAgree == Raft!CommittedLogsAgree

CommitAgreesWithChosen == \A i \in Server : \A k \in 1..commitIndex[i] : k <= Len(chosen) => log[i][k] = chosen[k]

LaterLeadersHaveApplied == \A i, j \in Server : Leads(i) /\ currentTerm[j] <= currentTerm[i] => HasChosen(i, applied[j])

LatestLeaderHasChosen == \A i \in Server : Leads(i) /\ (\A l \in leaders : l[1] <= currentTerm[i]) =>
    HasChosen(i, Len(chosen)) /\ (HasAppliedInTerm(i) => applied[i] = Len(chosen))

CommitsAreChosen == \A c \in commits : c[2] \in DOMAIN chosen /\ chosen[c[2]].term <= c[1]

ChosenWasCommitted == Len(chosen) > 0 => \E c \in commits : c[2] = Len(chosen)

ChosenHolders == {j \in Server : isRejoining[j] \/ (Len(chosen) <= saved[j] /\ HasChosen(j, Len(chosen)))}

ChosenIsOnAQuorum == Len(chosen) > 0 => \E config \in {Initial} \cup Configurations : Core!IsQuorum(config, ChosenHolders)

ChosenWasApplied == Len(chosen) > 0 => \E i \in Server : start[i] > 0 \/ applied[i] >= Len(chosen)

----------------------------------------------------------------------------
\* Messages and snapshots.

HeldForOthers == \A r \in held : r.from # r.to /\ ~isRejoining[r.from] /\ r.term \in 1..currentTerm[r.from]

SentInOwnTerm == \A m \in messages : m.from # m.to /\ m.term > 0 /\ (start[m.from] = 0 => m.term <= currentTerm[m.from])

SentCommitIsChosen == \A m \in AppendEntriesSent : m.leaderCommit <= Len(chosen)

SentTermsAreBounded == \A m \in AppendEntriesSent :
    m.prevLogTerm <= m.term /\ \A k \in DOMAIN m.entries : m.entries[k].term \in m.prevLogTerm..m.term

LeaderHasWhatItSent == \A m \in AppendEntriesSent, i \in Server : Leads(i) /\ currentTerm[i] = m.term =>
    /\ m.prevLogIndex + Len(m.entries) <= Len(log[i]) /\ m.prevLogTerm = Raft!TermAt(log[i], m.prevLogIndex)
    /\ \A k \in DOMAIN m.entries : m.entries[k] = log[i][m.prevLogIndex + k]

SentCommitAgrees == \A m \in AppendEntriesSent : \A k \in DOMAIN m.entries :
    m.prevLogIndex + k <= Raft!Min(m.leaderCommit, Len(chosen)) => m.entries[k] = chosen[m.prevLogIndex + k]

SnapshotsAreChosen == \A m \in AppendEntriesSent : IsSnapshot(m) =>
    Len(m.entries) <= Len(chosen) /\ \A k \in DOMAIN m.entries : m.entries[k] = chosen[k]

OffersAreChosen == \A o \in offered :
    o[2] \in DOMAIN chosen /\ chosen[o[2]].term <= o[1] /\ \E j \in Server : <<o[1], j>> \in leaders

----------------------------------------------------------------------------
\* Acknowledgements.

SuccessIsDurable == \A m \in Successes : ~isRejoining[m.from] =>
    m.term <= currentTerm[m.from] /\ (m.term = currentTerm[m.from] => m.matchIndex <= saved[m.from])

HeldIsInLog == \A r \in held : r.success /\ r.term = currentTerm[r.from] => r.matchIndex <= Len(log[r.from])

MatchWasAcknowledged == \A i, j \in Server : matchIndex[i][j] > 0 =>
    \E m \in Successes : m.from = j /\ m.to = i /\ m.term = currentTerm[i] /\ m.matchIndex = matchIndex[i][j]

MatchIsInOwnLog == \A i, j \in Server : matchIndex[i][j] <= Len(log[i])

MatchIsDurable == \A i, j \in Server : Leads(i) /\ currentTerm[j] = currentTerm[i] =>
    /\ matchIndex[i][j] <= saved[j]
    /\ \A k \in DOMAIN log[i] : k <= matchIndex[i][j] => k <= Len(log[j]) /\ log[j][k] = log[i][k]

----------------------------------------------------------------------------
\* Rejoining.

BarriersHadLeaders == \A b \in barriers : b.start <= start[b.for] /\ b.at.index > 1 /\ \E j \in Server : <<b.at.term, j>> \in leaders

AdmitsAreChosen == \A b \in admits : b \in barriers /\ b.at.index \in DOMAIN chosen /\ chosen[b.at.index].term = b.at.term

RejoinedWasAdmitted == \A i \in Server : start[i] > 0 /\ ~isRejoining[i] =>
    \E b \in admits : b.for = i /\ b.start = start[i] /\ b.at.index <= applied[i]

----------------------------------------------------------------------------
\* Rounds and leases.

GuardHasCoreVoters == \A i \in Server : Guard!ConfigAt(log[i], Guard!LastConfig(log[i], Len(log[i]))) = Core!Config(log[i])

ConfirmsAreFromLeaders == \A m \in confirms :
    <<m.term, m.from>> \in leaders /\ (Guard!Leads(m.from, m.term) => m.round <= round[m.from] /\ m.stamp <= clock[m.from])

ResponsesAnswerConfirms == \A m \in responses : \E c \in confirms :
    c.from = m.to /\ c.to = m.from /\ c.term = m.term /\ c.round = m.round /\ c.stamp = m.stamp /\ m.promise <= c.promise

ResponsesArePast == \A m \in responses :
    m.began <= Time(m.from) /\ m.seen <= Time(m.to) /\ (start[m.from] = 0 => m.term <= currentTerm[m.from])

GuardTermsArePast == \A i \in Server :
    /\ promisedTerm[i] <= currentTerm[i] /\ releasedTerm[i] <= currentTerm[i]
    /\ \A j \in Server : heardTerm[i][j] <= currentTerm[i] /\ (heardTerm[i][j] > 0 => heardRound[i][j] <= round[i])

PromisesAreToLeaders == \A i \in Server : promisedTerm[i] > 0 => \E j \in Server : <<promisedTerm[i], j>> \in leaders

ReleaseIsRecorded == \A i \in Server : releasedTerm[i] > 0 => releasedTerm[i] \in released /\ <<releasedTerm[i], i>> \in leaders

ReleaseIsRemembered == \A t \in released :
    (\E j \in Server : <<t, j>> \in leaders) /\ \A i \in Server : Guard!Leads(i, t) => releasedTerm[i] = t

RoundsAreChosen == \A r \in rounds :
    <<r.term, r.leader>> \in leaders /\ r.number > 0 /\ r.index \in 1..r.chosen /\ r.chosen <= Len(chosen)

LeaseHolderIsLatest == \A i \in Server, drift \in Nat : HasLease(i, drift) =>
    applied[i] = Len(chosen) /\ \A l \in leaders : l[1] <= currentTerm[i]

PromisersAreBound == \A i, j \in Server, drift \in Nat :
    HasLease(i, drift) /\ Guard!UntilOf(i, j) > clock[i] + drift + 1 /\ ~isRejoining[j] => clock[j] < promisedUntil[j]

----------------------------------------------------------------------------
\* Clients.

WritesAreAccountedFor == \A w \in writes :
    w.id \in pending \/ (\E e \in appended : e.id = w.id) \/ \E a \in answers : a.id = w.id /\ a.outcome = "REFUSED"

WritesAreAppendedOnce == \A e, f \in appended : e.id = f.id \/ (e.term = f.term /\ e.index = f.index) => e = f

AppendedByLeaders == \A e \in appended : e.index > 1 /\ \E j \in Server : <<e.term, j>> \in leaders

AppendedMatchesLogs == \A e \in appended, i \in Server :
    /\ Guard!Leads(i, e.term) => e.index \in DOMAIN log[i] /\ log[i][e.index].term = e.term
    /\ e.index \in DOMAIN log[i] /\ log[i][e.index].term = e.term => log[i][e.index].value = e.value

AppendedMatchesChosen == \A e \in appended : e.index \in DOMAIN chosen /\ chosen[e.index].term = e.term => IsCommitted(e)

ReadIndexesAreChosen == \A r \in readIndexes : r.index \in DOMAIN chosen

AnswersAreFinal == \A a \in answers :
    /\ a.id \notin pending
    /\ IF a.outcome = "DONE" THEN a.index > 0 /\ a.server # Nil ELSE a.index = 0 /\ a.server = Nil /\ a.id \notin reads

ReadsHadReadIndexes == \A a \in answers : a.id \in reads => \E r \in readIndexes : r.id = a.id /\ r.index <= a.index

AnswerIsApplied == \A a \in answers, i \in Server : a.server = i /\ start[i] = 0 => a.index <= applied[i]

----------------------------------------------------------------------------
\* Steps.

LeaseBlocksElections == [][\A i \in Server, drift \in Nat : HasLease(i, drift) => \A l \in leaders' : l[1] <= currentTerm[i]]_vars

AppliedEntriesStay == [][\A i \in Server : start'[i] = start[i] \/ ~isRejoining'[i] =>
    /\ applied'[i] >= applied[i] /\ Len(log'[i]) >= applied[i]
    /\ \A k \in 1..applied[i] : log'[i][k] = log[i][k]]_vars

CommittedEntriesStay == [][\A i \in Server : commitIndex'[i] > 0 =>
    Len(log'[i]) >= commitIndex[i] /\ \A k \in 1..commitIndex[i] : log'[i][k] = log[i][k]]_vars

THEOREM Facts == Spec =>
    /\ LeaseBlocksElections /\ AppliedEntriesStay /\ CommittedEntriesStay
    /\ [](RejoiningIsBlank /\ RejoinedIsOpened /\ IndexesAreOrdered /\ CampaignerVotedForItself /\ CandidateIsSettled)
    /\ [](LeaderEndsInItsTerm /\ VotesWereRequested /\ VotesAreRemembered /\ OneVotePerTerm /\ VoteIsRecorded)
    /\ [](CountedVotesWereCast /\ WinnerKeepsItsTerm /\ WinnerVotedForItself /\ EntryTermsHadLeaders)
    /\ [](ChosenTermsHadLeaders /\ ChosenIsSorted /\ LogsMatchChosen /\ LeaderHasItsTerm /\ TermsBeginWithNoOp)
    /\ [](ChosenTermsBeginWithNoOp /\ OneChangeAtATime /\ CommandsWereAppended /\ LeaderCommitsItsTerm /\ CommitIsCounted)
    /\ [](CommittedLogsAgree /\ CommitAgreesWithChosen /\ LaterLeadersHaveApplied /\ LatestLeaderHasChosen)
    /\ [](CommitsAreChosen /\ ChosenWasCommitted /\ ChosenIsOnAQuorum /\ ChosenWasApplied /\ HeldForOthers /\ SentInOwnTerm)
    /\ [](SentCommitIsChosen /\ SentTermsAreBounded /\ LeaderHasWhatItSent /\ SentCommitAgrees /\ SnapshotsAreChosen)
    /\ [](OffersAreChosen /\ SuccessIsDurable /\ HeldIsInLog /\ MatchWasAcknowledged /\ MatchIsInOwnLog /\ MatchIsDurable)
    /\ [](BarriersHadLeaders /\ AdmitsAreChosen /\ RejoinedWasAdmitted /\ GuardHasCoreVoters /\ ConfirmsAreFromLeaders)
    /\ [](ResponsesAnswerConfirms /\ ResponsesArePast /\ GuardTermsArePast /\ PromisesAreToLeaders /\ ReleaseIsRecorded)
    /\ [](ReleaseIsRemembered /\ RoundsAreChosen /\ LeaseHolderIsLatest /\ PromisersAreBound /\ WritesAreAccountedFor)
    /\ [](WritesAreAppendedOnce /\ AppendedByLeaders /\ AppendedMatchesLogs /\ AppendedMatchesChosen)
    /\ [](ReadIndexesAreChosen /\ AnswersAreFinal /\ ReadsHadReadIndexes /\ AnswerIsApplied /\ VoterSetsAreNotEmpty)
=============================================================================
