\* An entry that every server holds is never removed. False.
HeldByAllStays ==
    \A i \in Server : \A k \in 1..Len(log[i]) :
        (\A j \in Server : Len(log[j]) >= k /\ log[j][k] = log[i][k])
            => Len(log'[i]) >= k /\ log'[i][k] = log[i][k]
