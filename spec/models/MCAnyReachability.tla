------------------------- MODULE MCAnyReachability --------------------------
(***************************************************************************)
(* Every freedom of AnyRaft is used. Each formula says that something      *)
(* never happens, and TLC must find a run in which it does.                *)
(***************************************************************************)
EXTENDS MCAnyRaft

\* The last step was this action of server i.
Did(action, i) == event'.action = action /\ event'.node = i

\* A leader that has committed entries steps down, and keeps its commit index.
NeverStepsDown ==
    [][\A i \in Server : ~ (Did("StepDown", i) /\ role[i] = Leader /\ commitIndex'[i] > 0)]_mcVars

\* A follower advances its commit index on a heartbeat.
NeverCommitsByHeartbeat ==
    [][\A i \in Server : ~ (Did("HandleHeartbeat", i) /\ commitIndex'[i] > commitIndex[i])]_mcVars

\* A leader crashes and loses an entry that it had already sent to another server.
NeverLosesWhatItSent ==
    [][\A i, j \in Server :
          ~ (Did("Restart", i) /\ role[i] = Leader /\ Len(log'[i]) < Len(log[j]) /\ log[i] = log[j])]_mcVars

\* A leader commits an entry that is not on its own disk.
NeverCommitsBeforeItsDisk ==
    \A i \in Server : role[i] = Leader => SameUpTo(log[i], stored[i], commitIndex[i])

\* A crash leaves the new term without the vote.
NeverHalfAnElection ==
    [][\A i \in Server : ~ (Did("Restart", i) /\ currentTerm'[i] > currentTerm[i])]_mcVars

\* A crash brings back deleted entries, because the deletion was not flushed.
NeverTruncatesInVain ==
    [][\A i \in Server :
          ~ (Did("Restart", i) /\ log[i] # << >> /\ log'[i] # << >> /\ LastTerm(log'[i]) < log[i][1].term)]_mcVars

\* Half of the servers commit an entry, while an election takes more than half.
NeverCommitsByHalf ==
    \A k \in DOMAIN committed :
        2 * Cardinality({i \in Server : Stores(i, k, committed[k].entry)}) > Cardinality(Server)

\* A leader that began without a no-op commits an entry of an earlier term through one of its own.
NeverWithoutNoop ==
    \A k \in DOMAIN committed : committed[k].entry.term = committed[k].term

\* A leader commits later than it could.
NeverLater == [][\A i \in Server : ~ (Did("AdvanceCommitIndex", i) /\ commitIndex'[i] > commitIndex[i])]_mcVars

\* A leader raises matchIndex by less than was acknowledged.
NeverBelievesLess ==
    [][\A i \in Server : Did("HandleAppendEntriesResponse", i) =>
          matchIndex'[i][event'.detail.from] \in {matchIndex[i][event'.detail.from], event'.detail.matchIndex}]_mcVars

\* On a message that covers nothing, a follower may acknowledge what it has committed.
NeverAnswersMore ==
    \A r \in OfType("Leader") \cup Leading : \A j \in Server \ {r.from} :
        commitIndex[j] > 0 /\ r.term <= currentTerm[j] =>
            ~ ENABLED HandleAppendEntries(j, AppendMessage(r, j, 0, 0, 0), TRUE, FALSE, FALSE,
                                          commitIndex[j], TRUE, commitIndex[j])

\* A snapshot replaces a log that conflicts with it.
NeverSnapshot ==
    [][\A i \in Server :
          ~ (Did("HandleAppendEntries", i) /\ commitIndex'[i] = commitIndex[i] + 2 /\ log[i] # << >>)]_mcVars

\* A restarted server remembers a commit index.
NeverRemembers == [][\A i \in Server : ~ (Did("Restart", i) /\ commitIndex'[i] > 0)]_mcVars

\* A vote may be repeated although the voter's log is now ahead of the candidate's request.
NeverVotesAgain ==
    \A m \in OfType("RequestVote") : \A j \in Server \ {m.from} :
        Len(log[j]) > m.lastLogIndex =>
            ~ ENABLED HandleRequestVote(j, RequestVoteMessage(m, j), FALSE, TRUE)

\* A leader resigns by going to a newer term.
NeverRaises == [][\A i \in Server : ~ (Did("RaiseTerm", i) /\ role[i] = Leader)]_mcVars

\* A candidate crashes, comes back as one, and has to hear again of a vote.
NeverResumes == [][\A i \in Server : ~ (Did("Resume", i) /\ votesGranted[i] # {i})]_mcVars

\* A follower removes an entry, and has none for its place yet.
NeverRemoves == [][\A i \in Server : ~ (Did("RemoveConflict", i) /\ Len(log'[i]) < Len(log[i]))]_mcVars

\* A follower stores some of the entries of a message, but not all.
NeverStoresFirst ==
    [][\A i \in Server : ~ (/\ Did("HandleFirstEntries", i)
                            /\ Len(log'[i]) \in (Len(log[i]) + 1)..(Len(event'.detail.entries) - 1))]_mcVars

\* A follower may acknowledge an entry by its term alone, before it has one of the leader's term.
NeverByTerm ==
    \A i, j \in Server : \A k \in DOMAIN log[i] :
        LastTerm(log[i]) < currentTerm[i] => ~ ENABLED AcknowledgeByTerm(i, j, k)

\* A follower removes entries that its leader lacks.
NeverRemovesExtra == [][\A i \in Server : ~ (Did("RemoveExtra", i) /\ Len(log'[i]) < Len(log[i]))]_mcVars

\* A follower replaces its vote for another server by one for itself.
NeverWithdraws == [][\A i \in Server : ~ (Did("WithdrawVote", i) /\ votedFor[i] \notin {Nil, i})]_mcVars

\* A server votes for another server after it was a candidate in the same term.
NeverVotesAfterStanding ==
    [][\A i \in Server : ~ (currentTerm'[i] = currentTerm[i] /\ votedFor'[i] \notin {Nil, i} /\
                            \E m \in OfType("RequestVote") : m.term = currentTerm[i] /\ m.from = i)]_mcVars

\* A server leads a term in which it voted for another server.
NeverLeadsByOthersAlone == \A i \in Server : role[i] = Leader => votedFor[i] \in {i, Nil}

\* A candidate learns the commit index.
NeverLearns == [][\A i \in Server : ~ (Did("HandleCommitIndex", i) /\ role[i] = Candidate)]_mcVars

\* A server in a newer term is the first to commit an entry of an older one.
NeverCommitsLate ==
    [][\A i \in Server : ~ (/\ Did("CommitLate", i) /\ commitIndex'[i] > Len(committed)
                            /\ log[i][commitIndex'[i]].term < currentTerm[i])]_mcVars

\* A leader is the first to commit an entry, of an earlier term, and has none of its own.
NeverCommitsOldEntry ==
    \A i \in Server, k \in DOMAIN committed :
        role[i] = Leader /\ committed[k].term = currentTerm[i] => LastTerm(log[i]) = currentTerm[i]

\* With a witness, only one other server may have the value of a committed entry.
NeverOneCopy ==
    \A witness \in Server, k \in DOMAIN committed :
        Cardinality({i \in Server \ {witness} : Stores(i, k, committed[k].entry)}) > 1
=============================================================================
