\* False claims about Raft, each by an expression that a translator may get wrong. They are added to RaftInduction.tla.

\* Sets that are finite, or not, and how many elements they have.
MessagesAreInfinite == ~IsFiniteSet(messages)
NumbersAreFinite == IsFiniteSet(Nat)
ThreeNumbersAreNone == Cardinality(1..3) = Cardinality({})
IndexesAreNone == \A i \in Server : Cardinality(DOMAIN log[i]) = Cardinality({})
PairsAreNone == \A i \in Server : Cardinality({i} \X {i}) = Cardinality({})
NilIsNone == Cardinality({Nil}) = Cardinality({})
SetOfSetsIsEmpty == \A i \in Server : {{i}} = {}
SetOfSetsIsIncluded == \A i \in Server : {{i}} \subseteq {{}}
SubsetsOfNothingAreNone == SUBSET {} = {}
SequencesOfNothingAreNone == << >> \notin Seq({})

\* Records with more or fewer fields.
MessagesHaveTwoFields == \A m \in messages : m \in [type : {m.type}, term : Nat]
MessagesHaveTheirFields == \A m \in messages : m.type = "RequestVote" => m \in AppendEntriesMessages
EntriesHaveOneField == \A i \in Server : \A k \in DOMAIN log[i] : log[i][k] \in [term : Nat]

\* Numbers that do not fit an int or a long, and numbers below zero.
LargeIsZero == 4294967296 = 0
LargerIsZero == 18446744073709551616 = 0
DifferencesAreNatural == \A i \in Server : 0 - currentTerm[i] \in Nat

\* Functions outside their domain.
EqualButDifferent ==
    \A s \in Server : LET f == [j \in Server \ {s} |-> 1]
                          g == [j \in Server \ {s} |-> IF j = s THEN 2 ELSE 1]
                      IN f = g /\ f[s] # g[s]
OutsideIsKnown == \A s \in Server : [j \in Server \ {s} |-> 1][s] = 1
ChangedOutside == \A s \in Server : [[j \in Server \ {s} |-> 1] EXCEPT ![s] = 2][s] = 2
NilHasATerm == Nil \in DOMAIN currentTerm
PastTheEnd == \A i \in Server : log[i][Len(log[i]) + 1] = log[i][Len(log[i]) + 2]

\* CHOOSE without a greatest element, without any, and with several.
AllTermsAreGreatest ==
    \A i, j \in Server :
        LET c == CHOOSE x \in {i} : \A y \in {z \in Server : z = i \/ z # x} : currentTerm[x] >= currentTerm[y]
        IN (c = i => currentTerm[i] >= currentTerm[j]) /\ (c # i => currentTerm[i] >= currentTerm[j])
ChosenFromAnyNothing == (CHOOSE x \in Server : FALSE) \in Server /\ (CHOOSE m \in messages : FALSE) \in messages
ChosenFromNothing == (CHOOSE x \in Server : FALSE) \in Server
GreatestNumber == (CHOOSE x \in Nat : \A y \in Nat : x >= y) \in Nat

\* CASE with two conditions that hold, or none.
FirstArm == (CASE TRUE -> 1 [] TRUE -> 2) = 1
SecondArm == (CASE TRUE -> 1 [] TRUE -> 2 [] OTHER -> 3) # 1
NoArm == (CASE FALSE -> 1) = 1

\* Values of different types.
NumbersAreNoValues == 1 \notin Value /\ 1 \notin Server
ValuesAreNoServers == \A i \in Server : i \notin Value
TextIsNoValue == "Leader" \notin Value

\* Names that mean something to the solver.
NameOfTheNoOp == \A noOp \in Value : noOp = NoOp
NameOfTheEmptyVote == \A nil \in Server \cup {Nil} : nil = Nil
NamesOfTruth == \A true, false \in BOOLEAN : true
NamesOfLogic == \A and \in BOOLEAN, or \in BOOLEAN, not \in BOOLEAN : ~not \/ and
NamesOfFunctions == \A member, card, everyone \in SUBSET Server : member = everyone
NameOfABoundVariable == \A i, i_1, i_2, i_3 \in Server : i = i_3
