----------------------------- MODULE Generated ------------------------------
(***************************************************************************)
(* Variables of all types that the prover knows. GeneratedFormulasTest     *)
(* adds claims about them.                                                 *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS Server, Value, NoOp, Nil

ASSUME ServersAreFinite == IsFiniteSet(Server) /\ Server # {}
ASSUME NilIsNoServer == Nil \notin Server

VARIABLES count, flag, ready, queue, number, vote, role, group, known, log, messages, terms

vars == <<count, flag, ready, queue, number, vote, role, group, known, log, messages, terms>>

Entry == [term : Nat, value : Value \cup {NoOp}]
Ask   == [type : {"Ask"}, term : Nat, from : Server]
Reply == [type : {"Reply"}, term : Nat, from : Server, granted : BOOLEAN]
Tell  == [type : {"Tell"}, term : Nat, index : Nat]

TypeOK ==
    /\ count    \in Nat
    /\ flag     \in BOOLEAN
    /\ ready    \in SUBSET Server
    /\ queue    \in Seq(Nat)
    /\ number   \in [Server -> Nat]
    /\ vote     \in [Server -> Server \cup {Nil}]
    /\ role     \in [Server -> {"Ask", "Reply"}]
    /\ group    \in [Server -> SUBSET Server]
    /\ known    \in [Server -> [Server -> Nat]]
    /\ log      \in [Server -> Seq(Entry)]
    /\ messages \subseteq Ask \cup Reply \cup Tell
    /\ \A t \in DOMAIN terms : terms[t] \in Seq(Entry)

Init == /\ count = 0 /\ flag = FALSE /\ ready = {} /\ queue = << >>
        /\ number   = [i \in Server |-> 0]
        /\ vote     = [i \in Server |-> Nil]
        /\ role     = [i \in Server |-> "Ask"]
        /\ group    = [i \in Server |-> {}]
        /\ known    = [i \in Server |-> [j \in Server |-> 0]]
        /\ log      = [i \in Server |-> << >>]
        /\ messages = {}
        /\ terms    = [t \in {} |-> << >>]

Change == /\ count' = count + 1 /\ flag' = ~flag /\ ready' = Server \ ready /\ queue' = Append(queue, count)
          /\ number' = [i \in Server |-> known[i][i]]
          /\ UNCHANGED <<vote, role, group, known, log, messages, terms>>
Next == Change
ProofNext == Next
Spec == Init /\ [][Next]_vars

\* Operators that a plan may name, close, or say to be total.
Plus(x)     == x + count
IsReady(i)  == i \in ready
Above(x)    == {i \in Server : number[i] > x}
Longer(s)   == Append(s, count)
Top(s)      == s[Len(s)]
Same(x)     == x' = x
Stays(x)    == UNCHANGED x
After(x)    == x'
Reaches(x)  == x >= count'
Grows(x)    == After(Plus(x)) > Plus(x)
Later(x, y) == LET z == x IN z' = y
Gains(x)    == Above(x)' \ Above(x)

THEOREM Spec => []TypeOK

=============================================================================
