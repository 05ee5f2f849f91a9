----------------------------- MODULE CoreResults -----------------------------
\* Two results of a core call that the server acts on. RaftCode.tla proves them of the Java, and Cluster.tla uses them.
EXTENDS Naturals, Sequences

CONSTANT Nil                          \* as in Raft
VARIABLES currentTerm, votedFor, log  \* as in Raft

\* Server i grants the RequestVote m. This is `granted` in HandleRequestVote.
Grants(i, m) ==
    LET lastTerm == IF Len(log[i]) = 0 THEN 0 ELSE log[i][Len(log[i])].term
    IN /\ m.term > currentTerm[i] \/ (m.term = currentTerm[i] /\ votedFor[i] \in {Nil, m.from})
       /\ IF m.lastLogTerm = lastTerm THEN m.lastLogIndex >= Len(log[i]) ELSE m.lastLogTerm > lastTerm

\* The step removes or replaces entries in the log of server i.
Truncates(i) == Len(log'[i]) < Len(log[i]) \/ \E k \in DOMAIN log[i] : log'[i][k] # log[i][k]
=============================================================================
