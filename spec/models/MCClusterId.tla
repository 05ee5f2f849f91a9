---------------------------- MODULE MCClusterId ----------------------------
(***************************************************************************)
(* ClusterId.tla for the cluster "new", which the operator wants, and an   *)
(* unwanted one, "old". At first any process can reach any other, and      *)
(* timeouts expire at random. Then the system stabilizes: faults end, a    *)
(* node reaches only its configured peers, and "new" must converge.        *)
(*                                                                         *)
(* The scenarios:                                                          *)
(*   bootstrap  All disks are empty.                                       *)
(*   upgrade    The nodes have data, but no ID yet.                        *)
(*   restore    a and b are restored while the old cluster still runs.     *)
(*   twins      The same, but both clusters come from one backup.          *)
(*   seeded     Only a is restored. b and c may bootstrap "old".           *)
(*   stray      All disks are empty, and a restored node of another        *)
(*              cluster answers for a while.                               *)
(***************************************************************************)
EXTENDS ClusterId, FiniteSets

\* The bounds end when the system stabilizes, so that they cannot prevent convergence.
CONSTANTS
    Scenario,
    MaxTerm,
    MaxLog,      \* no write or barrier makes a log longer than this
    MaxFaults    \* restarts and replaced disks together

VARIABLES
    faults,    \* how many there have been
    stable     \* has the system stabilized?

mcVars == <<vars, faults, stable>>

Old == CASE Scenario \in {"restore", "twins"} -> {"oldA", "oldB"} [] Scenario = "stray" -> {"oldA"} [] OTHER -> {}
IsRestored == Scenario \in {"restore", "twins", "seeded"}

MCProcess == Voter \cup Old
MCBootstrapped == IF IsRestored THEN "old" ELSE "new"

Name(p) == CASE p = "oldA" -> "a" [] p = "oldB" -> "b" [] OTHER -> p
Peers(p) == {q \in IF stable THEN Voter ELSE Process : Name(q) # Name(p)}

Data == <<Entry(1, None)>>
Restored(p) == Member("new", "restored", 1, Data)
OldNode == Member("old", IF Scenario = "restore" THEN "initial" ELSE "restored", 1, Data)

InitialStates(p) ==
    CASE Scenario \in {"bootstrap", "stray"} -> {Empty}
      [] Scenario = "upgrade" -> {Member("new", "initial", 1, log) : log \in IF p = "c" THEN {<<>>, Data} ELSE {Data}}
      [] Scenario = "seeded" -> IF p = "a" THEN {Restored(p)} ELSE {Empty}
      [] Scenario \in {"restore", "twins"} -> IF p = "c" THEN {Empty, OldNode, Restored(p)} ELSE {Restored(p)}

Init ==
    /\ \E a \in InitialStates("a"), b \in InitialStates("b"), c \in InitialStates("c") :
           node = [p \in Process |-> CASE p = "a" -> a [] p = "b" -> b [] p = "c" -> c [] OTHER -> OldNode]
    /\ acked = [cluster \in Cluster |-> [p \in Process |-> 0]]
    /\ mixed = "no" /\ faults = 0 /\ stable = FALSE

----------------------------------------------------------------------------
\* Before the system stabilizes

\* One election gives the old cluster a leader and an ID, and oldB would only mirror oldA.
MayCampaign(p, q) == NextTerm(p, q) <= MaxTerm /\ (node[p].cluster = "old" => p # "oldB" /\ NextTerm(p, q) <= 2)

\* Writes only serve to give the logs different lengths, so one node writes, one entry at a time.
MayWrite(p) == p = "a" /\ node[p].commit = Len(node[p].log) /\ Len(node[p].log) < MaxLog

UnstableStep(p) ==
    \/ EndRound(p) \/ AssumeNoNodeHasRun(p) \/ Lapse(p)
    \/ MayWrite(p) /\ Write(p)
    \/ \E q \in Peers(p) :
           \/ MayCampaign(p, q) /\ (Elect(p, q) \/ Campaign(p, q))
           \/ Replicate(p, q) \/ Commit(p, q)
           \/ HandleNoState(p, q) \/ Adopt(p, q) \/ Suspend(p, q) \/ ChooseTarget(p, q) \/ InstallSnapshot(p, q)
           \/ Len(node[q].log) < MaxLog /\ \E f \in Peers(q) : Admit(p, q, f)

\* If all disks look new, a bootstrap is correct, and loses what was committed.
IsLastDisk(p) == (\A q \in Voter \ {p} : InTermZero(q)) /\ \E q \in Voter : acked[Bootstrapped][q] > 0

\* In a restored cluster, faults strike only the nodes that may start empty. "upgrade" covers the others.
Fault ==
    /\ faults < MaxFaults /\ faults' = faults + 1 /\ UNCHANGED stable
    /\ \E p \in Voter :
           /\ IsRestored => Empty \in InitialStates(p)
           /\ \/ (Old # {} => ~HasEntries(p)) /\ Restart(p)
              \/ ~IsLastDisk(p) /\ LoseDisk(p)
              \/ IsRestored /\ StartOnLeftover(p)

Unstable == ~stable /\ (Fault \/ \E p \in Process : UnstableStep(p) /\ UNCHANGED <<faults, stable>>)

----------------------------------------------------------------------------
\* Afterwards

\* A node with entries of the old cluster stays out until the operator empties its directory.
Ours == {p \in Voter : HasEntries(p) => node[p].cluster = "new"}

CanVote(p) == HasEntries(p) \/ IF IsRestored THEN node[p].assumes ELSE node[p].role # "empty"

\* A node that has the stray's entries seeds a restored cluster, which is the scenario "seeded".
Healthy ==
    /\ Scenario = "stray" => Ours = Voter
    /\ \/ Cardinality({p \in Ours : CanVote(p)}) >= 2
       \/ \A p \in Voter : InTermZero(p) /\ node[p].target = None

\* No step reads an old process any more, so its state is dropped.
Stabilize ==
    /\ ~stable /\ Healthy /\ stable' = TRUE /\ faults' = 0
    /\ node' = [p \in Process |-> IF p \in Old THEN Empty ELSE node[p]]
    /\ UNCHANGED historyVars

HasLeader(p) ==
    \E l \in Voter : Leads(l) /\ Accepts(l, p) /\ \A q \in Peers(l) : Accepts(l, q) => node[q].term <= node[l].term

AnsweringLeaders(p) == {l \in Peers(p) : AnswersAsLeader(l)}

\* Probes are answered before an election timeout expires.
ProbesAreHandled == \A p \in Voter : \A q \in Peers(p) : HearsOtherOrigin(p, q) => HasAdopted(p)

\* A timeout expires only if what it waits for does not exist.
StableStep(p) ==
    \/ EndRound(p)
    \/ (\A q \in Peers(p) : Answers(q) => node[q].origin = "initial") /\ Lapse(p)
    \/ \E l \in AnsweringLeaders(p) : (\A k \in AnsweringLeaders(p) : Stamp(k) # node[p].target) /\ ChooseTarget(p, l)
    \/ \E q \in Peers(p) :
           \/ ProbesAreHandled /\ ((~HasLeader(p) /\ Elect(p, q)) \/ Commit(p, q))
           \/ (HasAdopted(p) => \A l \in AnsweringLeaders(p) : node[l].origin # node[p].origin) /\ Adopt(p, q)
           \/ HandleNoState(p, q) \/ Suspend(p, q) \/ InstallSnapshot(p, q)
           \/ \E f \in Peers(q) : Admit(p, q, f)

Stable == stable /\ UNCHANGED <<faults, stable>> /\ \E p \in Voter : StableStep(p)

\* Nothing is claimed once two clusters have mixed, so a run ends there.
SafetySpec == Init /\ [][Isolated /\ Unstable]_mcVars
Spec == Init /\ [][Isolated /\ (Unstable \/ Stabilize \/ Stable)]_mcVars /\ WF_mcVars(Isolated /\ Stable)

----------------------------------------------------------------------------
\* Properties

\* The leader of a restored cluster has the backup's data.
LeaderHasBackup == \A l \in Process : Leads(l) /\ node[l].origin # "initial" => node[l].log[1] = Data[1]

Converged == \E l \in Ours : AnswersAsLeader(l) /\ \A p \in Ours : node[p].log = node[l].log /\ node[p].id = node[l].id

\* The rules never block a healthy cluster.
Converges == []<>(stable /\ Isolated => Converged)

\* What must be possible: each formula says that something never happens, and must fail.
NeverConverges == ~(stable /\ Converged)
NeverBootstrapsBesideBackup == \A p \in Voter : acked["old"][p] = 0
=============================================================================
