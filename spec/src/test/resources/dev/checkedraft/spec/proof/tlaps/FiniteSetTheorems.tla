------------------------- MODULE FiniteSetTheorems --------------------------
\* The theorems that RaftElectionSafety takes from TLAPS's library, so that SANY parses it without TLAPS.
EXTENDS FiniteSets, Integers

THEOREM FS_CardinalityType == \A S : IsFiniteSet(S) => Cardinality(S) \in Nat

THEOREM FS_Subset ==
    \A S : \A T \in SUBSET S : IsFiniteSet(S) => IsFiniteSet(T) /\ Cardinality(T) <= Cardinality(S)

THEOREM FS_MajoritiesIntersect ==
    \A U : \A S, T \in SUBSET U :
        IsFiniteSet(U) /\ Cardinality(S) + Cardinality(T) > Cardinality(U) => S \cap T # {}
=============================================================================
