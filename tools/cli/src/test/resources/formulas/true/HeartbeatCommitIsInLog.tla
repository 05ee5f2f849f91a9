\* A heartbeat may carry the lesser of matchIndex and commitIndex, which is within the follower's log. True.
HeartbeatCommitIsInLog ==
    \A i, j \in Server : role[i] = Leader => Min(matchIndex[i][j], commitIndex[i]) <= Len(log[j])
