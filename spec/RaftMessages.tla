---------------------------- MODULE RaftMessages ----------------------------
(***************************************************************************)
(* Raft's safety as five rules about messages: Vote, Leader, Log, Up to    *)
(* date and Commit. Servers have no state here: no role, no current term,  *)
(* no disk. A server may send any message, at any time, that the rules     *)
(* allow after the messages sent so far. Refusals promise nothing, so they *)
(* are no steps. The voters are fixed. RULES.md says what is proved.       *)
(*                                                                         *)
(* A position is the term and index of an entry. The leader of a term has  *)
(* the log that it advertised as a candidate, and after it only entries of *)
(* its term. So the last position of a log determines all of it.           *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS  \* as in AnyRaft.tla
    Server,
    Initial,         \* the sets of voters, of each of which a quorum is needed; {Server} if all vote
    ElectionQuorum,  \* [1..n -> Nat]: how many of so many voters elect a leader
    CommitQuorum     \* [1..n -> Nat]: how many of them must acknowledge an entry to commit it

ASSUME ServersAreFinite == IsFiniteSet(Server) /\ Server # {}
ASSUME VotersAreServers == Initial \subseteq SUBSET Server
ASSUME VotersExist == Initial # {} /\ {} \notin Initial
ASSUME QuorumsAreKnown ==
    /\ 1..Cardinality(Server) \subseteq DOMAIN ElectionQuorum
    /\ 1..Cardinality(Server) \subseteq DOMAIN CommitQuorum

\* Any two election quorums overlap, and every election quorum overlaps every commit quorum.
ASSUME QuorumsMeet ==
    \A n \in DOMAIN ElectionQuorum :
        /\ 2 * ElectionQuorum[n] > n
        /\ ElectionQuorum[n] + CommitQuorum[n] > n

IsElectionQuorum(config, servers) ==
    \A voters \in config : Cardinality(servers \cap voters) >= ElectionQuorum[Cardinality(voters)]
IsCommitQuorum(config, servers) ==
    \A voters \in config : Cardinality(servers \cap voters) >= CommitQuorum[Cardinality(voters)]

\* Models replace these by 1..n.
Term  == Nat \ {0}
Index == Nat \ {0}

VARIABLES
    asked,  \* [term, from, last]: a candidate advertises the last position of its log
    voted,  \* [term, from, for]: a vote that was granted
    led,    \* the requests in `asked` whose candidates became leaders
    acked,  \* [term, from, index]: the server holds the log of this term's leader up to the index
    base    \* [terms with a leader -> Seq(Term)]: the terms in the advertised log; `led` determines it
vars == <<asked, voted, led, acked, base>>

Empty == [term |-> 0, index |-> 0]  \* the last position of an empty log
Led == DOMAIN base                  \* the terms that have a leader

\* The term at an index in the log of a term's leader.
TermAt(term, index) == IF term \in Led /\ index \in DOMAIN base[term] THEN base[term][index] ELSE term

\* The term's leader may have written an entry at this index.
Written(term, index) == term \in Led /\ index > 0 /\ index \notin DOMAIN base[term]
Positions == {p \in [term : Term, index : Index] : Written(p.term, p.index)}

\* A later leader lacks the entry of term t at index k.
Lacks(later, t, k) == later \in Led /\ t < later /\ TermAt(later, k) # t

\* A log that ends at `last` is at least as up to date as one that ends with term t at index k.
AtLeast(last, t, k) == last.term > t \/ (last.term = t /\ last.index >= k)

Voters(term, candidate) == {s \in Server : \E v \in voted : v.term = term /\ v.from = s /\ v.for = candidate}
Acked(s, t, k) == \E a \in acked : a.from = s /\ a.term = t /\ k <= a.index
Holders(t, k) == {s \in Server : Acked(s, t, k)}

\* Every server, voter or not, has acknowledged in term t an entry of an earlier term.
HeldByAll(t, k) == t \in Led /\ k \in DOMAIN base[t] /\ Holders(t, k) = Server

----------------------------------------------------------------------------
\* Rule "Up to date". A server votes only for a log that is as up to date as everything that it
\* acknowledges in earlier terms, except for entries that a leader in between lacked. It does not
\* matter whether the vote or the acknowledgement is sent first.
UpToDate ==
    \A v \in voted, c \in asked : c.term = v.term /\ c.from = v.for =>
        \A t \in Led, k \in Index : t < v.term /\ Written(t, k) /\ Acked(v.from, t, k) =>
            \/ AtLeast(c.last, t, k)
            \/ \E between \in Led : between < v.term /\ Lacks(between, t, k)

\* Rule "Commit", for later leaders. Each of them has acknowledged such an entry itself, and must still have it.
LeadersKeep == \A t, u \in Led, k \in Index : t < u /\ HeldByAll(t, k) => TermAt(u, k) = TermAt(t, k)

\* Rule "Log", for candidates. A server advertises one log in a term. `Next` adds that this log is empty,
\* or ends where the leader of an earlier term may have written.
Ask(s, term, last) ==
    /\ last.term < term
    /\ \A c \in asked : ~(c.from = s /\ c.term = term)
    /\ asked' = asked \cup {[term |-> term, from |-> s, last |-> last]}
    /\ UNCHANGED <<voted, led, acked, base>>

\* Rule "Vote". A server votes for one candidate in a term. A vote in a term that already has a leader
\* elects nobody, and is no step: correct Raft can send one that is not up to date (MCLateVote.tla).
Vote(s, c) ==
    /\ \A v \in voted : ~(v.from = s /\ v.term = c.term)
    /\ voted' = voted \cup {[term |-> c.term, from |-> s, for |-> c.from]}
    /\ UNCHANGED <<asked, led, acked, base>>
    /\ UpToDate'

\* Rule "Leader". A server leads a term only if a quorum has voted for it there.
Lead(c) ==
    /\ IsElectionQuorum(Initial, Voters(c.term, c.from))
    /\ led'  = led \cup {c}
    /\ base' = [t \in Led \cup {c.term} |->
                   IF t \in Led THEN base[t] ELSE [k \in 1..c.last.index |-> TermAt(c.last.term, k)]]
    /\ UNCHANGED <<asked, voted, acked>>
    /\ LeadersKeep'

\* Only a server's highest acknowledgement in a term is kept.
AckOf(s, p) == [term |-> p.term, from |-> s, index |-> p.index]
Acknowledge(s, p) ==
    /\ p.term \in Led /\ ~Acked(s, p.term, p.index)
    /\ acked' = {a \in acked : ~(a.from = s /\ a.term = p.term)} \cup {AckOf(s, p)}
    /\ UNCHANGED <<asked, voted, led, base>>
    /\ UpToDate'
    /\ LeadersKeep'

Init == asked = {} /\ voted = {} /\ led = {} /\ acked = {} /\ base = << >>
Next ==
    \/ \E s \in Server, term \in Term, last \in Positions \cup {Empty} : Ask(s, term, last)
    \/ \E s \in Server, c \in asked : Vote(s, c)
    \/ \E c \in asked : Lead(c)
    \/ \E s \in Server, p \in [term : Term, index : Index] : Acknowledge(s, p)
Spec == Init /\ [][Next]_vars

\* Rule "Log", for leaders. Server s may send, in a term, an entry of term t at index k only if it leads
\* that term, and the entry is part of its one log. To send it changes nothing here.
MaySend(s, term, t, k) == (\E l \in led : l.term = term /\ l.from = s) /\ TermAt(term, k) = t

\* Rule "Commit". An index of a term's log is chosen once a quorum has acknowledged it in that term, if the entry
\* is the term's own; an older entry needs every server (5.4.2). A server may apply an entry, or announce it as
\* committed, only if it is in the log up to a chosen index.
ChosenInTerm(t, k) == Written(t, k) /\ IsCommitQuorum(Initial, Holders(t, k))
Chosen(t, k) == ChosenInTerm(t, k) \/ HeldByAll(t, k)
MayApply(t, k) == \E u \in Led, n \in Index : Chosen(u, n) /\ k <= n /\ TermAt(u, k) = t

\* Rule "Up to date", for disks. A server can only keep that rule if it remembers what it has acknowledged. So it keeps
\* the entry of term t at index k, in its log and on its disk, until a later leader lacks that entry.
MustKeep(s, t, k) == Written(t, k) /\ Acked(s, t, k) /\ \A u \in Led : ~Lacks(u, t, k)

----------------------------------------------------------------------------
\* What follows from the rules.

ElectionSafety == \A l, m \in led : l.term = m.term => l.from = m.from /\ l.last = m.last

LeaderCompleteness ==
    \A t \in Led, k \in Index : Chosen(t, k) => \A l \in led : l.term > t => TermAt(l.term, k) = TermAt(t, k)

StateMachineSafety == \A t, u \in Term, k \in Index : MayApply(t, k) /\ MayApply(u, k) => t = u

\* A quorum must keep each entry that is chosen in its term.
ChosenIsKept == \A t \in Led, k \in Index : ChosenInTerm(t, k) => \A s \in Holders(t, k) : MustKeep(s, t, k)

\* An acknowledgement up to an entry that may already be applied could only help to choose what may be applied, too.
\* So it need not be a step, and then binds nobody: a server may acknowledge a snapshot before that is on its disk.
AppliedNeedsNoAck ==
    \A t \in Led, k, j \in Index : j <= k /\ MayApply(TermAt(t, k), k) => MayApply(TermAt(t, j), j)

\* What is chosen stays so, and no leader's log changes: StateMachineSafety also holds across time.
ChosenStays == \A t \in Led, k \in Index : Chosen(t, k) => Chosen(t, k)'
LogsStay    == \A t \in Led, k \in Index : t \in Led' /\ TermAt(t, k)' = TermAt(t, k)
ChosenIsForever == [][ChosenStays /\ LogsStay]_vars
=============================================================================
