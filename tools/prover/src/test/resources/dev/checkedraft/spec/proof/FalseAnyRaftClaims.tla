\* False claims about AnyRaft, by what its constants may be. They are added to AnyRaftInduction.tla.

NoVotersHaveAQuorum == 0 \in DOMAIN ElectionQuorum
AllNumbersHaveAQuorum == \A n \in Nat : n \in DOMAIN CommitQuorum
QuorumsOverlapForAnyNumber == \A n \in DOMAIN ElectionQuorum : ElectionQuorum[n] < 3
AllServersVote == Initial = {Server}
MembershipIsFixed == Configurations = {}
OneSetOfVoters == \A a, b \in Initial : a = b
ValuesAreConfigurations == \A value \in Value : value \in Configurations

\* An operator with a symbol of its own, here Acked, means something else in each instance of its module.
  Unanswered == INSTANCE RaftInduction WITH Value <- Value \cup Configurations, messages <- {m \in messages : m.type = "Heartbeat"}
ChosenWithoutAnswers == \A t \in Led, k \in Nat : Ind!Chosen(t, k) => Unanswered!Chosen(t, k)
