---------------------------- MODULE MCAnyFigure8 ----------------------------
(***************************************************************************)
(* Figure 8 of the paper for AnyRaft, whose leaders may begin without a    *)
(* no-op. It starts after two of the four terms. NeverFigure8Start is an   *)
(* invariant that must fail, which shows that AnyRaft reaches this state.  *)
(***************************************************************************)
EXTENDS MCAnyRaft

\* Server a led term 1, and b leads term 2 with c's vote. Each has the no-op of its own term, also
\* on disk, which no other server has.
Figure8Servers(a, b, c) ==
    /\ currentTerm  = [i \in Server |-> 2]
    /\ votedFor     = [i \in Server |-> IF i = a THEN Nil ELSE b]
    /\ log          = [i \in Server |->
                          IF i = c THEN << >> ELSE << [term |-> IF i = a THEN 1 ELSE 2, value |-> NoOp] >>]
    /\ stored       = log
    /\ role         = [i \in Server |-> IF i = b THEN Leader ELSE Follower]
    /\ commitIndex  = [i \in Server |-> 0]
    /\ votesGranted = [i \in Server |-> {}]
    /\ votesRefused = [i \in Server |-> {}]
    /\ matchIndex   = [i \in Server |-> NoMatch]

\* Messages sent before this state are never received.
Figure8Init ==
    \E a, b, c \in Server :
        /\ Cardinality({a, b, c}) = 3
        /\ Figure8Servers(a, b, c)
        /\ messages  = {}
        /\ elected   = {<<1, a>>, <<2, b>>}
        /\ committed = << >>
        /\ event     = <<>>

Figure8Spec == Figure8Init /\ [][MCNext]_mcVars

\* A fourth server, which does not vote, has the entry of b. Only a stands in the third term, and only its entry
\* is replicated. Once that is committed, the fourth server stands.
Voters == UNION Initial
First  == CHOOSE i \in Voters : TRUE
Second == CHOOSE i \in Voters \ {First} : TRUE
Third  == CHOOSE i \in Voters \ {First, Second} : TRUE

InTurn ==
    \A i \in Server :
        /\ role'[i] = Candidate => IF currentTerm'[i] = 3 THEN i = First ELSE i \notin Voters /\ committed # << >>
        /\ log'[i] # log[i] => i \in Voters /\ log'[i] = log[First]

NonVoterInit == Figure8Init /\ Figure8Servers(First, Second, Third) /\ elected = {<<1, First>>, <<2, Second>>}
NonVoterSpec == NonVoterInit /\ [][MCNext /\ InTurn]_mcVars

NeverFigure8Start ==
    ~ \E a, b, c \in Server :
          /\ Cardinality({a, b, c}) = 3
          /\ Figure8Servers(a, b, c)
          /\ elected = {<<1, a>>, <<2, b>>}
=============================================================================
