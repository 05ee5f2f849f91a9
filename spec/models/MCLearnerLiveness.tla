-------------------------- MODULE MCLearnerLiveness --------------------------
(***************************************************************************)
(* A learner that alone can win. That takes four servers and two terms of  *)
(* disruption, too many for MCMembershipLiveness, so this run begins late. *)
(* As leader of term 1, a has appended a configuration that gives d a      *)
(* vote, which reached no server. b has won term 2 with the vote of c, and *)
(* only d has its no-op. If b stays down, only d can win.                  *)
(***************************************************************************)
EXTENDS MCMembershipLiveness

CONSTANTS a, b, c, d

LearnerInit ==
    LET first == <<[term |-> 1, value |-> NoOp]>>
        Each(value) == [i \in Server |-> value]
    IN /\ currentTerm = [Each(2) EXCEPT ![a] = 1]
       /\ votedFor = [Each(b) EXCEPT ![a] = a, ![d] = Nil]
       /\ log = [Each(Append(first, [term |-> 2, value |-> NoOp]))
                     EXCEPT ![a] = Append(first, [term |-> 1, value |-> {Server}]), ![c] = first]
       /\ role = Each(Follower) /\ commitIndex = Each(0) /\ matchIndex = Each(NoMatch)
       /\ votesGranted = Each({}) /\ votesRefused = Each({}) /\ messages = {}
       /\ HistoryInit /\ restarts = 0 /\ event = <<>> /\ calm = FALSE /\ down = {}

\* Only the bare quorum, since the orders in which four servers can catch up are many.
WithoutB(servers) == servers = {a, c, d} /\ MembersSuffice(servers)

LearnerLiveSpec == LearnerInit /\ Goes
=============================================================================
