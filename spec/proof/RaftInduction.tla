---------------------------- MODULE RaftInduction ----------------------------
(***************************************************************************)
(* Why Raft is safe for any number of servers, terms and entries: an       *)
(* inductive invariant. It holds initially, every step preserves it, and   *)
(* it implies all of RaftProperties. `./raft prove` checks this with a     *)
(* solver, and ARGUMENT.md explains it in prose.                           *)
(*                                                                         *)
(* It needs one more history variable. The comment on each conjunct says   *)
(* what it means and, after "Rests on", why steps preserve it.             *)
(***************************************************************************)
EXTENDS RaftProperties

VARIABLE
    termLog  \* history: [terms that had a leader -> Seq(Entry)]: the log of the term's leader, as
             \* it was when it last led that term

TermLogInit == termLog = << >>

\* Like HistoryNext, conjoined with every step to record its outcome.
TermLogNext ==
    LET leaders == {i \in Server : role'[i] = Leader}
    IN termLog' = [t \in DOMAIN termLog \cup {currentTerm'[i] : i \in leaders} |->
                      IF \E i \in leaders : currentTerm'[i] = t
                      THEN log'[CHOOSE i \in leaders : currentTerm'[i] = t]
                      ELSE termLog[t]]

ProofInit == Init /\ HistoryInit /\ TermLogInit
ProofNext == Next /\ HistoryNext /\ TermLogNext
proofVars == <<vars, history, termLog>>
ProofSpec == ProofInit /\ [][ProofNext]_proofVars

----------------------------------------------------------------------------
\* Definitions for the invariant.

\* The terms that had a leader.
Led == DOMAIN termLog

Sent(type) == {m \in messages : m.type = type}

\* The votes that can count, as <<term, voter, candidate>>: those that were sent, and those that
\* leaders and current candidates gave to themselves.
Ballots ==
    {<<m.term, m.from, m.to>> : m \in {r \in Sent("RequestVoteResponse") : r.voteGranted}}
    \cup {<<e[1], e[2], e[2]>> : e \in elected}
    \cup {<<currentTerm[c], c, c>> : c \in {i \in Server : role[i] = Candidate}}

Voters(t, c) == {v \in Server : <<t, v, c>> \in Ballots}

\* The entry at k is of term t. By log matching, there is only one such entry.
Has(entries, t, k) == k \in DOMAIN entries /\ entries[k].term = t

\* Both logs reach index k, and are identical up to it.
Agree(a, b, k) == k <= Len(a) /\ k <= Len(b) /\ \A q \in 1..k : a[q] = b[q]

\* In term t, server j acknowledged the term's log up to k: by a message, or as the leader.
Acked(t, j, k) ==
    \/ \E m \in messages : /\ m.type = "AppendEntriesResponse" /\ m.success
                           /\ m.term = t /\ m.from = j /\ k <= m.matchIndex
    \/ <<t, j>> \in elected /\ k <= Len(termLog[t])

\* A majority acknowledged, in term t, the term's own entry at k. A chosen entry is committed once
\* the leader learns of it, and it is never lost, whether or not the leader does.
Chosen(t, k) == Has(termLog[t], t, k) /\ IsMajority({j \in Server : Acked(t, j, k)})

\* After term t and up to term u, a leader was elected without the entry that term t has at k.
LostBy(u, t, k) == \E w \in Led : t < w /\ w <= u /\ ~Has(termLog[w], t, k)

----------------------------------------------------------------------------
\* Types. The prover reads the types of all variables from these two and TypeOK.

\* Every message has a declared type. Rests on: TypeOK, since a message describes its sender's state.
MessagesOK == messages \subseteq WellTypedMessages

\* Logs and histories consist of entries. Rests on: TypeOK.
HistoryOK ==
    /\ log \in [Server -> Seq(Entry)]
    /\ elected \subseteq (Nat \X Server)
    /\ committed \in Seq([entry : Entry, term : Nat])
    /\ Led \subseteq Nat /\ \A t \in Led : termLog[t] \in Seq(Entry)

----------------------------------------------------------------------------
\* Votes.

\* Voter and candidate have reached the term of the vote. Rests on: AskMsg.
BallotTerm == \A b \in Ballots : 1 <= b[1] /\ b[1] <= currentTerm[b[2]] /\ b[1] <= currentTerm[b[3]]

\* No server votes for two candidates in one term. Rests on: BallotTerm, BallotNow.
OneBallot == \A a, b \in Ballots : a[1] = b[1] /\ a[2] = b[2] => a[3] = b[3]

\* A server remembers its vote in its current term, even across restarts. Rests on: BallotTerm.
BallotNow == \A v, c \in Server : <<currentTerm[v], v, c>> \in Ballots => votedFor[v] = c

\* A candidate counts only votes that it was given. Rests on: each came in a message.
VotesCounted == \A i \in Server : role[i] = Candidate => votesGranted[i] \subseteq Voters(currentTerm[i], i)

\* A server that requested votes in a term has reached it. Rests on: terms never decrease.
AskMsg == \A m \in Sent("RequestVote") : 1 <= m.term /\ m.term <= currentTerm[m.from]

\* A candidate's log is the one its requests describe. Rests on: AskMsg; no candidate appends.
AskLog == \A m \in Sent("RequestVote") :
              role[m.from] = Candidate /\ currentTerm[m.from] = m.term =>
                  m.lastLogIndex = Len(log[m.from]) /\ m.lastLogTerm = LastTerm(log[m.from])

\* Every leader had votes from a majority. Rests on: VotesCounted.
LeaderVotes == \A e \in elected : 1 <= e[1] /\ e[1] <= currentTerm[e[2]] /\ IsMajority(Voters(e[1], e[2]))

\* Every current leader was elected. Rests on: `elected` records all leaders.
LeaderLed == \A i \in Server : role[i] = Leader => <<currentTerm[i], i>> \in elected

\* No candidate has led its current term. Rests on: LeaderVotes; after a restart it is a follower.
CandidateNotLed == \A i \in Server : role[i] = Candidate => 1 <= currentTerm[i] /\ <<currentTerm[i], i>> \notin elected

\* The terms with a log are those with a leader. Rests on: both histories record the same leaders.
LedElected == Led = {e[1] : e \in elected}

----------------------------------------------------------------------------
\* Logs. Each is compared with the logs of terms, never with that of another server. This is log
\* matching in a form where a step of one server concerns only one log.

\* Up to each entry, a log equals the log of that entry's term. Rests on: AppendMsg, TermLogTerms.
LogTerms == \A i \in Server : \A k \in DOMAIN log[i] :
                LET t == log[i][k].term
                IN t \in Led /\ t <= currentTerm[i] /\ Agree(log[i], termLog[t], k)

\* The same for the logs of terms. Rests on: LogTerms of the server that is elected.
TermLogTerms == \A u \in Led : \A k \in DOMAIN termLog[u] :
                    LET t == termLog[u][k].term
                    IN t \in Led /\ t <= u /\ Agree(termLog[u], termLog[t], k)

\* A leader's log is the log of its term. Rests on: OneBallot, so a term has only one leader.
LeaderLog == \A i \in Server : role[i] = Leader => log[i] = termLog[currentTerm[i]]

\* An AppendEntries has a slice of its term's log. Rests on: LeaderLog; a term's log only grows.
AppendMsg == \A m \in Sent("AppendEntries") :
                 /\ m.term \in Led
                 /\ m.prevLogIndex + Len(m.entries) <= Len(termLog[m.term])
                 /\ m.prevLogTerm = TermAt(termLog[m.term], m.prevLogIndex)
                 /\ \A k \in DOMAIN m.entries : m.entries[k] = termLog[m.term][m.prevLogIndex + k]

\* An AppendEntries comes from the leader of its term. Rests on: LeaderLed.
AppendFromLeader == \A m \in Sent("AppendEntries") : <<m.term, m.from>> \in elected /\ m.from # m.to

----------------------------------------------------------------------------
\* Acknowledgements.

\* An acknowledged index is in the log of its term, which the sender has reached.
\* Rests on: AppendMsg.
AckBound == \A m \in Sent("AppendEntriesResponse") : m.success /\ m.matchIndex > 0 =>
                m.term \in Led /\ m.term <= currentTerm[m.from] /\ m.matchIndex <= Len(termLog[m.term])

\* Within a term, a server keeps everything it acknowledged. Rests on: AppendMsg, LogTerms.
AckNow == \A j \in Server : currentTerm[j] \in Led =>
              \A k \in DOMAIN termLog[currentTerm[j]] :
                  Acked(currentTerm[j], j, k) => Agree(log[j], termLog[currentTerm[j]], k)

\* matchIndex was acknowledged in the leader's term. Rests on: other terms' responses do not count.
MatchAcked == \A i, j \in Server : role[i] = Leader /\ matchIndex[i][j] > 0 =>
                  Acked(currentTerm[i], j, matchIndex[i][j])

\* An acknowledged entry stays, unless a later leader lacks it.
\* Rests on: AppendMsg, LogTerms, TermLogTerms.
AckKept == \A t \in Led : \A k \in DOMAIN termLog[t] : termLog[t][k].term = t =>
               \A j \in Server : Acked(t, j, k) => Has(log[j], t, k) \/ LostBy(currentTerm[j], t, k)

\* A candidate's log has what its voters acknowledged, unless a leader in between lacks it.
\* Rests on: AckKept, AskLog, LogTerms; HandleRequestVote compares last entries.
VoteUpToDate == \A b \in Ballots : role[b[3]] = Candidate /\ currentTerm[b[3]] = b[1] =>
                    \A t \in Led : \A k \in DOMAIN termLog[t] : t < b[1] /\ termLog[t][k].term = t =>
                        (Acked(t, b[2], k) => Has(log[b[3]], t, k) \/ LostBy(b[1], t, k))

\* The heart of the proof: if a later leader lacks an entry of term t, a majority left term t
\* without acknowledging it, and never will.
\* Rests on: VoteUpToDate for the votes it got; AckBound and LeaderVotes for new entries.
LaterLeaders == \A t, u \in Led : \A k \in DOMAIN termLog[t] :
                    t < u /\ termLog[t][k].term = t /\ ~Has(termLog[u], t, k) =>
                        IsMajority({j \in Server : t < currentTerm[j] /\ ~Acked(t, j, k)})

----------------------------------------------------------------------------
\* Commitment.

\* What a server knows to be committed is in the log of a term, at or before a chosen entry.
\* Rests on: LeaderCommits (so MatchAcked) for leaders; AppendMsgCommit, ChosenKept, AppendMsg and,
\* after the step, AckNow for followers; ChosenStays.
CommitCert == \A i \in Server : commitIndex[i] = 0 \/
                  \E t \in Led : \E k \in DOMAIN termLog[t] :
                      /\ Chosen(t, k) /\ t <= currentTerm[i]
                      /\ commitIndex[i] <= k /\ Agree(log[i], termLog[t], commitIndex[i])

\* What a message says is committed, is. Rests on: CommitCert of its sender.
AppendMsgCommit == \A m \in Sent("AppendEntries") : m.leaderCommit = 0 \/
                       \E t \in Led : \E k \in DOMAIN termLog[t] :
                           Chosen(t, k) /\ t <= m.term /\ m.leaderCommit <= k

\* No commit index is beyond the end of `committed`. Rests on: it follows the highest commit index.
CommittedLen == \A i \in Server : commitIndex[i] <= Len(committed)

\* A committed entry is in the log of a term, at or before a chosen entry. Rests on: CommitCert.
CommittedCert == \A p \in DOMAIN committed :
                     \E t \in Led : \E k \in DOMAIN termLog[t] :
                         /\ Chosen(t, k) /\ t <= committed[p].term
                         /\ p <= k /\ committed[p].entry = termLog[t][p]

----------------------------------------------------------------------------
IndInv ==
    /\ TypeOK /\ MessagesOK /\ HistoryOK
    /\ BallotTerm /\ OneBallot /\ BallotNow /\ VotesCounted /\ AskMsg /\ AskLog
    /\ LeaderVotes /\ LeaderLed /\ CandidateNotLed /\ LedElected
    /\ LogTerms /\ TermLogTerms /\ LeaderLog /\ AppendMsg /\ AppendFromLeader
    /\ AckBound /\ AckNow /\ MatchAcked /\ AckKept /\ VoteUpToDate /\ LaterLeaders
    /\ CommitCert /\ AppendMsgCommit /\ CommittedLen /\ CommittedCert

----------------------------------------------------------------------------
\* Consequences of the invariant in a single state. They help to show that steps preserve it.

\* No leader receives an AppendEntries of its own term, so HandleAppendEntries excludes no message.
\* Rests on: AppendFromLeader; a term has only one leader.
NoRivalLeader == \A m \in Sent("AppendEntries") : m.term = currentTerm[m.to] => role[m.to] # Leader

\* Every later leader has each chosen entry. Rests on: LaterLeaders; two majorities overlap.
ChosenKept == \A t, u \in Led : \A k \in DOMAIN termLog[t] :
                  t <= u /\ Chosen(t, k) => Agree(termLog[t], termLog[u], k)

\* If log c is at least as up-to-date as log v, it has every entry of v that the leader of c's last
\* term had. Rests on: LogTerms, TermLogTerms.
UpToDate == \A v, c \in Server : \A k \in DOMAIN log[v] :
                (\/ LastTerm(log[c]) > LastTerm(log[v])
                 \/ LastTerm(log[c]) = LastTerm(log[v]) /\ Len(log[c]) >= Len(log[v])) =>
                    LET t == log[v][k].term
                    IN Has(log[c], t, k) \/ (t < LastTerm(log[c]) /\ ~Has(termLog[LastTerm(log[c])], t, k))

----------------------------------------------------------------------------
\* Properties of every step. (Models check each of them as [][...]_proofVars.)

\* Server i becomes the leader of its term in this step.
IsElected(i) == role'[i] = Leader /\ (role[i] # Leader \/ currentTerm'[i] # currentTerm[i])

\* A term that had a leader gets no other. Rests on: LeaderVotes, OneBallot; two majorities overlap.
NewLeader == \A i \in Server : IsElected(i) => currentTerm'[i] \notin Led

\* The log of a term only grows. Rests on: LeaderLog, since a leader only appends; NewLeader.
TermLogGrows == \A t \in Led : t \in Led' /\ Agree(termLog[t], termLog'[t], Len(termLog[t]))

\* Only the term's leader changes it, when it is elected or appends. Rests on: LeaderLog, LeaderLed.
TermLogWritten == \A t \in Led' :
                      \/ t \in Led /\ termLog'[t] = termLog[t]
                      \/ \E i \in Server : /\ role'[i] = Leader /\ currentTerm'[i] = t /\ termLog'[t] = log'[i]
                                            /\ (IsElected(i) \/ log'[i] # log[i])

\* A server has what it acknowledges. Rests on: AppendMsg, and the consistency check with LogTerms.
NewAcks == \A m \in messages' : m.type = "AppendEntriesResponse" /\ m.success =>
                 m \in messages \/ (m.term \in Led /\ Agree(log'[m.from], termLog[m.term], m.matchIndex))

\* LaterLeaders at an election: what the new leader lacks, a majority has not acknowledged and never
\* will. Rests on: VoteUpToDate, or LaterLeaders if a leader in between lacks it, too.
NewLeaderLacks ==
    \A i \in Server : IsElected(i) =>
          \A t \in Led : \A k \in DOMAIN termLog[t] :
              t < currentTerm'[i] /\ termLog[t][k].term = t /\ ~Has(log'[i], t, k) =>
                  IsMajority({j \in Server : t < currentTerm'[j] /\ ~Acked(t, j, k)})

\* A chosen entry stays chosen. Rests on: messages are never removed; TermLogGrows.
ChosenStays == \A t \in Led : \A k \in DOMAIN termLog[t] : Chosen(t, k) => Chosen(t, k)'

\* A leader commits up to a chosen entry. In a variant, it may also forget its commit index.
\* Rests on: MatchAcked, LeaderLog; LeaderCommit counts only entries of its own term.
LeaderCommits == \A i \in Server : role'[i] = Leader /\ commitIndex'[i] \notin {0, commitIndex[i]} =>
                       Chosen(currentTerm[i], commitIndex[i])'

\* Each new entry of `committed` is committed by some server. Rests on: HistoryNext.
CommittedAdded == \A p \in DOMAIN committed' :
                        \/ p \in DOMAIN committed /\ committed'[p] = committed[p]
                        \/ \E i \in Server : /\ p <= commitIndex'[i] /\ committed'[p].entry = log'[i][p]
                                              /\ committed'[p].term = currentTerm'[i]

----------------------------------------------------------------------------
\* Checked by the models only.

\* NewLeader as a property of runs.
LeadersAreNew == [][NewLeader]_proofVars

\* A leader's log ends with an entry of its own term, since it begins with a no-op. Safety does not
\* depend on this, so the proof does not use it.
TermLogOwn == \A u \in Led : Has(termLog[u], u, Len(termLog[u]))
=============================================================================
