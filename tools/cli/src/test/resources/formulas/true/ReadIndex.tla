\* Why ReadIndex works. True.
SentCommit == \A m \in messages : \A i \in Server :
    m.type = "AppendEntries" /\ role[i] = Leader /\ m.term = currentTerm[i] => m.leaderCommit <= commitIndex[i]

OwnTermCommit == \A i, j \in Server :
    role[i] = Leader /\ currentTerm[j] <= currentTerm[i] /\ commitIndex[j] > 0
        /\ log[j][commitIndex[j]].term = currentTerm[i] => commitIndex[j] <= commitIndex[i]

ReadIndexOK == \A i, j \in Server :
    role[i] = Leader /\ currentTerm[j] <= currentTerm[i] /\ commitIndex[i] > 0
        /\ log[i][commitIndex[i]].term = currentTerm[i] => commitIndex[j] <= commitIndex[i]
