---------------------------- MODULE ClusterWalk -----------------------------
(***************************************************************************)
(* Guides the random walks that search Cluster.tla for a counterexample.   *)
(* It only proposes steps. Next decides, so nothing here is trusted.       *)
(*                                                                         *)
(* A move <<name, i, j>> has server i take an action, with the peer j. The *)
(* name is the action's, and optionally a word that selects a variant. Its *)
(* arguments are computed in the state where it is taken, so a walk still  *)
(* makes sense after the shrinker has deleted earlier moves.               *)
(***************************************************************************)
EXTENDS Cluster

LOCAL Best(S, Rank(_)) == IF S = {} THEN Nil ELSE CHOOSE x \in S : \A y \in S : Rank(x) >= Rank(y)
LOCAL Highest(S)       == Best(S \cup {0}, LAMBDA n : n)
LOCAL Newest(S, from, to, Rank(_)) == Best({m \in S : m.from = from /\ m.to = to}, LAMBDA m : 10000 * m.term + Rank(m))
LOCAL Sent(type)       == {m \in messages : m.type = type}
LOCAL LastOf(S)        == Best(S, LAMBDA x : x.id)
LOCAL Barrier(S, j)    == Best({b \in S : b.for = j}, LAMBDA b : 10000 * b.start + 100 * b.at.term + b.at.index)
LOCAL Snapshot(j, i)   == Newest({m \in Sent("AppendEntries") : IsSnapshot(m)}, j, i, LAMBDA m : Len(m.entries))
LOCAL LastRound(i)     == Best({r \in rounds : r.leader = i}, LAMBDA r : 100 * r.term + r.number)
LOCAL Known(i)         == Raft!Min(applied[i], commitIndex[i])
LOCAL Toggled(i, j)    == LET v == UNION Core!Config(log[i]) IN IF j \in v THEN v \ {j} ELSE v \cup {j}
LOCAL Promise          == 5

\* The usual values of the names that the action's disjunct of Next binds. Those left out are drawn at random.
WalkArguments(name, i, j) ==
    CASE name \in {"Save", "Save follower", "Save leader"} -> <<i, Len(log[i])>>
      [] name = "Apply"        -> <<i, commitIndex[i]>>
      [] name = "SendEntries"  -> <<i, j, 0, Len(log[i]), Known(i), FALSE>>
      [] name = "Follow"       -> <<Newest(Sent("AppendEntries"), j, i,
                                           LAMBDA m : 100 * (m.prevLogIndex + Len(m.entries)) + m.leaderCommit), FALSE>>
      [] name = "Respond"      -> LET r == Newest(held, i, j, LAMBDA m : m.matchIndex) IN <<r, IF r = Nil THEN 0 ELSE r.matchIndex>>
      [] name = "CountEntries" -> <<Newest(Sent("AppendEntriesResponse"), j, i, LAMBDA m : m.matchIndex)>>
      [] name = "Stand"        -> <<i, currentTerm[i] \in released>>
      [] name = "Vote"         -> <<Newest(Sent("RequestVote"), j, i, LAMBDA m : 0), \E t \in released : t + 1 = currentTerm[j]>>
      [] name = "CountVote"    -> <<Newest(Sent("RequestVoteResponse"), j, i, LAMBDA m : IF m.voteGranted THEN 1 ELSE 0)>>
      [] name = "SendEntries last"     -> <<i, j, Len(log[i]) - 1, 1, Known(i), FALSE>>
      [] name = "SendEntries snapshot" -> <<i, j, 0, applied[i], Known(i), TRUE>>
      [] name = "Follow snapshot"      -> <<Snapshot(j, i), TRUE>>
      [] name = "AppendVoters"         -> <<i, {Toggled(i, j)}>>
      [] name = "AppendVoters joint"   -> <<i, Core!Config(log[i]) \cup {Toggled(i, j)}>>
      [] name = "AppendWrite previous" -> <<i, LastOf({w \in writes : w.id \in pending})>>
      [] name = "ReadByRound previous" -> <<Highest(reads \ {Highest(reads)}), LastRound(i)>>
      [] name = "AnswerRead previous"  -> <<i, LastOf({r \in readIndexes : r.id < Highest(reads)}), applied[i]>>
      [] name = "PassTime promise"     -> <<i, promisedUntil[i] - clock[i], longest[i]>>
      [] name = "PassTime setting"     -> <<i, 0, Promise>>
      [] name = "PassTime"     -> <<i, Promise, longest[i]>>
      [] name = "Compact"      -> <<i, applied[i]>>
      [] name = "Crash"        -> <<i, isOpened[i]>>
      [] name = "Crash open"   -> <<i, TRUE>>
      [] name = "LoseDisk"     -> <<i, 0>>
      [] name = "NoteBarrier"  -> <<i, j, start[j], Highest({m.stamp + m.promise : m \in {c \in confirms : c.term = currentTerm[i]}})>>
      [] name = "Admit"        -> <<i, Barrier(barriers, j)>>
      [] name = "Rejoin"       -> <<Snapshot(j, i), Barrier(barriers, i)>>
      [] name = "Ask"          -> <<i, j, Promise, clock[i]>>
      [] name = "Confirm"      -> <<Newest(confirms, j, i, LAMBDA m : m.round + m.stamp), longest[i]>>
      [] name = "Confirmed"    -> <<Newest(responses, j, i, LAMBDA m : m.round + m.stamp + m.promise)>>
      [] name = "AppendWrite"  -> <<i, LastOf(writes)>>
      [] name = "RefuseWrite"  -> <<Highest(pending)>>
      [] name = "AnswerWrite"  -> <<i, LastOf({e \in appended : e.index <= applied[i] /\ \A a \in answers : a.id # e.id})>>
      [] name = "ReadByRound"  -> <<Highest(reads), LastRound(i)>>
      [] name = "ReadByLease"  -> <<i, Highest(reads), 0>>
      [] name = "AnswerRead"   -> <<i, LastOf(readIndexes), applied[i]>>
      [] name \in {"InvokeWrite", "InvokeRead"}         -> <<invoked + 1>>
      [] name \in {"StepDown", "BeginRound", "Release"} -> <<i>>
      [] OTHER -> << >>

\* The model lets a leader send its own no-op or membership entry before the fsync, for which RaftServer waits.
WalkSkipsFence(i, index) == \E k \in (saved[i] + 1)..Len(log[i]) : k <= index /\ log[i][k].value \notin Value

\* The model lets a server take a snapshot before its latest, or install one whose last entry it has. RaftServer ignores both.
\* `step` is a record of the names that the action's disjunct of Next binds.
WalkIgnoresSnapshot(action, step) ==
    IF action = "Compact" THEN step.index < compacted[step.i]
    ELSE LET own  == log[step.m.to]
             last == Len(step.m.entries)
         IN step.installs /\ last <= Len(own) /\ own[last].term = step.m.entries[last].term

----------------------------------------------------------------------------
\* Scripts are sequences of moves that belong together. A walk skips the moves that are disabled.

LOCAL Do(i, j, names) == [n \in DOMAIN names |-> <<names[n], i, j>>]

\* The moves with each of one or two peers.
LOCAL With(peers, Moves(_)) == Moves(peers[1]) \o (IF Len(peers) > 1 THEN Moves(peers[2]) ELSE << >>)

LOCAL Settle(i)         == IF IsSettled(i) THEN << >> ELSE Do(i, i, <<"Save", "Apply">>)
LOCAL Elect(i, peers)   == Settle(i) \o Do(i, i, <<"Stand">>)
                           \o With(peers, LAMBDA j : Settle(j) \o <<<<"Vote", j, i>>, <<"CountVote", i, j>>>>) \o Do(i, i, <<"Save">>)
LOCAL Send(i, j, name)  == Do(i, j, IF isOpened[i] THEN <<name>> ELSE <<"Save", name>>)
                           \o Do(j, i, <<"Follow", "Save follower", "Respond", "Apply">>) \o Do(i, j, <<"CountEntries">>)
LOCAL Commit(i, peers)  == With(peers, LAMBDA j : Send(i, j, "SendEntries")) \o Do(i, i, <<"Save leader", "Apply">>)
LOCAL Write(i, peers)   == Do(i, i, <<"InvokeWrite", "AppendWrite">>) \o Commit(i, peers) \o Do(i, i, <<"AnswerWrite">>)
LOCAL Heartbeat(i, j)   == <<<<"Ask", i, j>>, <<"Confirm", j, i>>, <<"Confirmed", i, j>>>>
LOCAL Round(i, peers)   == Do(i, i, <<"InvokeRead", "BeginRound">>) \o With(peers, LAMBDA j : Heartbeat(i, j))
                           \o Do(i, i, <<"ReadByRound">>)
LOCAL LeaseRead(i)      == Do(i, i, <<"InvokeRead", "ReadByLease", "AnswerRead">>)
LOCAL Lease(i, peers)   == With(peers, LAMBDA j : Do(j, i, <<"PassTime setting">>) \o Heartbeat(i, j))
LOCAL Depose(i, peers)  == Do(i, i, <<"PassTime promise">>) \o With(peers, LAMBDA j : Do(j, i, <<"PassTime promise">>))
                           \o Elect(i, peers) \o Commit(i, peers)
LOCAL Replace(i, j, peers) == Do(j, i, <<"LoseDisk">>) \o Do(i, j, <<"NoteBarrier">>) \o Write(i, peers)
                              \o Do(i, j, <<"PassTime", "Admit", "SendEntries snapshot">>)
LOCAL Without(name, moves) == SelectSeq(moves, LAMBDA move : move[1] # name)
LOCAL Crashes(servers)     == With(servers, LAMBDA j : Do(j, j, <<"Crash">>))

\* Server j tries to take over at once and commits a write, which a read on the old leader i must not miss.
LOCAL Usurp(i, j, peers) == Elect(j, peers) \o Write(j, peers) \o LeaseRead(i)

\* The moves that some walks mostly omit.
WalkWaits == <<"Save follower", "Save leader", "PassTime", "PassTime promise">>

\* A name that is repeated is chosen more often.
WalkScripts == <<"elect", "elect", "campaign", "crash", "wait", "lose disk", "refuse", "replicate", "send last", "write",
                 "append", "read", "follower read", "lease", "lease", "lease read", "transfer", "step down", "snapshot",
                 "change voters", "joint consensus", "leave", "rejoin", "late rejoin", "vote twice", "stale lease",
                 "stale read", "overwrite", "reorder writes", "reorder reads", "crash unsaved", "lease and crash",
                 "lease and transfer", "lease and rejoin">>

\* `order` is a permutation of the servers. The first acts, with a majority that omits the last if it can.
WalkScript(name, order) ==
    LET i     == order[1]
        peers == IF Len(order) = 1 THEN order ELSE SubSeq(order, 2, Len(order) \div 2 + 1)
        j     == peers[1]
        other == order[Len(order)]
        \* A majority with `other`, but without i if possible.
        rest  == [n \in DOMAIN peers |-> order[Raft!Max(1, Len(order) - n)]]
    IN CASE isRejoining[i]           -> Do(i, j, <<"Rejoin">>)
         [] name = "elect"           -> (IF Leads(i) THEN << >> ELSE Elect(i, peers)) \o Commit(i, peers)
         [] name = "campaign"        -> IF Leads(i) THEN << >> ELSE Elect(i, peers)
         [] name = "crash"           -> Do(i, j, <<"Crash">>)
         [] name = "wait"            -> Do(i, j, <<"PassTime">>)
         [] name = "lose disk"       -> IF Len(chosen) > 1 THEN Do(i, j, <<"LoseDisk">>) ELSE << >>
         [] name = "refuse"          -> IF Leads(i) THEN Do(i, j, <<"InvokeWrite", "RefuseWrite">>) ELSE << >>
         [] ~Leads(i)                -> << >>
         [] name = "replicate"       -> Commit(i, <<j>>)
         [] name = "send last"       -> Send(i, j, "SendEntries last")
         [] name = "write"           -> Write(i, peers)
         [] name = "append"          -> Do(i, j, <<"InvokeWrite", "AppendWrite", "Save leader">>)
         [] name = "read"            -> Round(i, peers) \o Do(i, j, <<"AnswerRead">>)
         [] name = "follower read"   -> Round(i, peers) \o Commit(i, <<j>>) \o Do(j, i, <<"AnswerRead", "AnswerWrite">>)
         [] name = "lease"           -> Lease(i, peers) \o LeaseRead(i)
         [] name = "lease read"      -> LeaseRead(i)
         [] name = "transfer"        -> Do(i, j, <<"Release">>) \o Elect(j, <<other>> \o Tail(peers))
         [] name = "step down"       -> Do(i, j, <<"StepDown">>)
         [] name = "snapshot"        -> Do(i, j, <<"Compact", "SendEntries snapshot">>) \o Do(j, i, <<"Follow snapshot">>)
         [] name = "change voters"   -> Do(i, other, <<"AppendVoters", "Save">>) \o Commit(i, peers)
         [] name = "joint consensus" -> Do(i, other, <<"AppendVoters joint", "Save">>) \o Commit(i, peers)
         [] name = "leave"           -> Do(i, i, <<"AppendVoters", "Save">>) \o Commit(i, <<j, other>>)
         [] name = "rejoin"          -> Replace(i, other, peers) \o Do(other, i, <<"Rejoin">>)
         [] name = "late rejoin"     -> Replace(i, other, peers) \o Write(i, peers) \o Do(other, i, <<"Rejoin">>)
         [] name = "vote twice"      -> Commit(i, <<other>>) \o Do(other, i, <<"Stand">>) \o Replace(i, other, peers)
                                        \o Do(other, i, <<"Rejoin">>) \o Elect(j, <<other>>)
         [] name = "stale lease"     -> Commit(i, <<other>>) \o Lease(i, peers) \o Depose(other, rest) \o Lease(other, rest)
                                        \o LeaseRead(other) \o LeaseRead(i)
         [] name = "stale read"      -> Commit(i, <<other>>) \o Depose(other, rest) \o Write(other, rest)
                                        \o Round(i, peers) \o Do(i, j, <<"AnswerRead">>)
         [] name = "overwrite"       -> Commit(i, <<other>>) \o Do(i, j, <<"InvokeWrite", "AppendWrite">>)
                                        \o Write(i, <<IF Len(order) > 3 THEN j ELSE i>>) \o Depose(other, rest)
                                        \o Commit(other, <<j, i>>) \o Do(i, j, <<"AnswerWrite">>) \o Write(other, rest)
         [] name = "reorder writes"  -> Do(i, j, <<"InvokeWrite">>) \o Write(i, peers) \o Do(i, j, <<"AppendWrite previous">>)
                                        \o Commit(i, peers) \o Do(i, j, <<"AnswerWrite">>)
         [] name = "reorder reads"   -> Do(i, j, <<"InvokeRead">>) \o Round(i, peers) \o Do(i, j, <<"AnswerRead">>) \o Write(i, peers)
                                        \o Do(i, j, <<"ReadByRound previous", "AnswerRead previous">>)
         [] name = "crash unsaved"   -> Commit(i, <<other>>) \o Without("Save follower", Write(i, peers)) \o Crashes(peers)
                                        \o Depose(other, rest)
         [] name = "lease and crash" -> Commit(i, <<other>>) \o Lease(i, peers) \o Crashes(peers) \o Usurp(i, other, rest)
         [] name = "lease and transfer" -> Commit(i, <<other>>) \o Lease(i, peers) \o Do(i, j, <<"Release">>) \o Usurp(i, other, rest)
         [] name = "lease and rejoin"   -> Commit(i, <<other>>) \o Lease(i, <<other>>) \o Without("PassTime", Replace(i, other, peers))
                                           \o Do(other, i, <<"Rejoin">>) \o Usurp(i, other, rest)

\* The coverage that guides the search: an abstract state of each server, and whether any holds a lease.
WalkSituations ==
    LET holders == {i \in Server : Leads(i) /\ HasLease(i, 0)}
    IN {IF isRejoining[i] THEN <<holders # {}, \E b \in admits : b.for = i /\ b.start = start[i]>>
        ELSE <<holders # {}, Leads(i), i \in holders, start[i] > 0, IsSaved(i), Len(log[i]) < Len(chosen),
               commitIndex[i] > saved[i], \E l \in leaders : l[1] > currentTerm[i]>> : i \in Server}

\* TLC loads no module without a next-state relation that it can enumerate.
WalkNext == UNCHANGED vars
=============================================================================
