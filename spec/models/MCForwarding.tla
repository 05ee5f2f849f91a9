---------------------------- MODULE MCForwarding ----------------------------
\* Forwarding.tla with finitely many terms. Each leader appends at most two entries, so no other bound is needed.
EXTENDS Forwarding

CONSTANT MaxTerm

MCTerm == 1..MaxTerm

\* Must fail: a write can succeed at a second leader after the first one has appended it.
NeverSucceedsOnRetry == ~(result = "done" /\ \E t \in forwards \ {attempt} : Writes(logs[t]) > 0)
=============================================================================
