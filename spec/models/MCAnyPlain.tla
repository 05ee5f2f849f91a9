----------------------------- MODULE MCAnyPlain -----------------------------
(***************************************************************************)
(* AnyRaft on its own network, message by message, with bounds as guards.  *)
(* Every parameter takes every value. Only for tiny bounds: MCAnyRaft is   *)
(* compared with it.                                                       *)
(***************************************************************************)
EXTENDS AnyRaftInduction, MCAnyPrint

CONSTANTS
    MaxTerm,  \* no server goes beyond this term
    MaxLog    \* no log grows beyond this length, no-ops included

\* Enough for all terms and indexes. The invariants of the proof speak of all numbers.
FewNumbers == 0..(MaxTerm + MaxLog + 1)

\* Replaces ForgetMatch where its states would be too many.
NeverForget(i, j, matches) == FALSE

\* Replaces other actions for the same reason. With StartElectionWithoutVote and ForgetVoteAsLeader, even the
\* smallest model takes minutes.
Never(i) == FALSE

Leaders == {i \in Server : role[i] = Leader}

\* What claims nothing: a refusal, and an acknowledgement of index 0.
Vain(m) == ~m.success \/ m.matchIndex = 0

\* Whether Acknowledge or AcknowledgeByTerm lets server i acknowledge an index to server j.
MayAcknowledge(i, j, index) ==
    /\ SameUpTo(log[i], stored[i], index)
    /\ IF role[i] = Leader
       THEN j = i
       ELSE /\ j # i
            /\ \/ \E k \in index..Len(log[i]) : HasTerm(log[i], k, currentTerm[i])
               \/ /\ role[j] = Leader
                  /\ currentTerm[j] = currentTerm[i]
                  /\ HasTerm(log[j], index, log[i][index].term)

\* Servers send everything but votes as soon as they may, because nobody has to receive it. Answers that claim
\* nothing are all alike, because nothing reads them but their term, and are not sent if there is only one.
EagerSend(new) ==
    messages' =
        messages
        \cup {IF m.type = "AppendEntriesResponse" /\ Vain(m)
              THEN [m EXCEPT !.success = FALSE, !.matchIndex = 0]
              ELSE m :
                  m \in {n \in new : CASE n.type = "RequestVoteResponse"   -> n.voteGranted \/ MaxTerm > 1
                                       [] n.type = "AppendEntriesResponse" -> ~Vain(n) \/ MaxTerm > 1
                                       [] OTHER                            -> TRUE}}
        \cup UNION {UNION {UNION {
            {Basic!AppendEntries(currentTerm'[i], i, j, prevLogIndex, TermAt(log'[i], prevLogIndex),
                                 SubSeq(log'[i], prevLogIndex + 1, prevLogIndex + count), leaderCommit) :
                 count \in 0..(Len(log'[i]) - prevLogIndex), leaderCommit \in 0..commitIndex'[i]} :
              prevLogIndex \in 0..Len(log'[i])} :
              j \in Server \ {i}} :
              i \in Leaders'}
        \cup UNION {UNION {
            {[type |-> "CommitIndex", term |-> currentTerm'[i], from |-> i, to |-> j,
              commitIndex |-> index, commitTerm |-> log'[i][index].term] : index \in 1..commitIndex'[i]} :
              j \in Server \ {i}} :
              i \in Server}
        \cup UNION {UNION {
            {Basic!AppendEntriesResponse(currentTerm'[i], i, j, TRUE, matches) :
                 matches \in {k \in DOMAIN log'[i] : MayAcknowledge(i, j, k)'}} :
              j \in Server} :
              i \in Server}
        \cup UNION {UNION {
            {[type |-> "Heartbeat", term |-> currentTerm'[i], from |-> i, to |-> j, leaderCommit |-> leaderCommit] :
                 leaderCommit \in 0..Min(commitIndex'[i], matchIndex'[i][j])} :
              j \in Server \ {i}} :
              i \in Leaders'}

PlainInit == ProofInit

\* A leader does not receive what it acknowledged to itself: it counts its own disk, and not its matchIndex.
PlainNext ==
    /\ Next
    /\ \A i \in Server : currentTerm'[i] <= MaxTerm /\ Len(log'[i]) <= MaxLog /\ matchIndex'[i][i] = 0
    /\ HistoryNext /\ Ind!TermLogNext /\ TermDiskNext /\ ElectionNext

PlainSpec == PlainInit /\ [][PlainNext]_proofVars

\* Hides what only the invariants of the proof read.
ViewPlain == <<vars, history>>

Symmetry == Permutations(Server)
=============================================================================
