-------------------------- MODULE RaftRunsInduction --------------------------
(***************************************************************************)
(* From calls to runs. RaftCode.tla proves of one call that it makes steps *)
(* of RaftSnapshotsInduction, provided that the server is in a reachable   *)
(* state, its message is genuine, and it restarts from all of its durable  *)
(* state. This module adds the caller, with a disk and a network, and      *)
(* shows that these conditions hold in every run.                          *)
(*                                                                         *)
(* The caller may make any number of calls before it saves their Readys,   *)
(* and may crash at any point. So a server's memory can be ahead of its    *)
(* disk, and go back, which no step of the spec does. To see a run as a    *)
(* behaviour of the spec, mark each call: it is kept if the run ever saves *)
(* its Ready, and lost if not. A kept call makes its steps. A lost call    *)
(* makes none, and nothing is assumed of it: its Ready may be anything.    *)
(*                                                                         *)
(* The marks are a prophecy. The conditions that begin with "Marks" say    *)
(* only that it comes true, and a run that is marked in this way meets     *)
(* them. All other conditions are what the caller must do.                 *)
(***************************************************************************)
EXTENDS RaftSnapshotsInduction

VARIABLES
    status,  \* [Server -> {Idle, InCall, Doomed, Down}]; Doomed from its first lost call until its next crash
    unsaved, \* [Server -> Seq(Ready)]: the Readys that calls have returned, and that are not saved yet
    disk,    \* [Server -> Disk]
    network, \* the messages that callers have sent; each may arrive at any time, or never
    applied  \* history: each <<index, entry>> that a state machine has got, also within a snapshot

specVars   == <<proofVars, snapshotVars>>
callerVars == <<status, unsaved, disk, network, applied>>

Idle   == "Idle"
InCall == "InCall"
Doomed == "Doomed"
Down   == "Down"

Log   == Seq(Any!Raft!Entry)
Disks == [currentTerm : Nat, votedFor : Server \cup {Nil}, log : Log, compacted : Nat]

\* A Ready, by its effect: the disk once it and those before it are saved, what to send, and all that is committed.
\* A snapshot for the disk or for a follower counts as a Ready, too.
Readys == [disk : Disks, messages : Seq(AnyMessage), committed : Log, isKept : BOOLEAN]

Durable(i) == [currentTerm |-> currentTerm[i], votedFor |-> votedFor[i], log |-> log[i]]

\* A disk has all durable state. It may be compacted further than the log in memory, or less far.
IsDiskOf(i, d) ==
    d.currentTerm = currentTerm[i] /\ d.votedFor = votedFor[i] /\ d.log = log[i] /\ MayCompact(i, d.compacted)

----------------------------------------------------------------------------
\* The core, as RaftCode.tla describes it.

MarksKept(i) == status[i] # Doomed

\* One of the steps of a kept call. The first after a crash is Restart.
Step ==
    /\ SnapshotsNext
    /\ \E i \in Server :
           /\ MarksKept(i)
           /\ \A j \in Server \ {i} : Durable(j)' = Durable(j)
           /\ status' = [status EXCEPT ![i] = InCall]
    /\ UNCHANGED <<unsaved, disk, network, applied>>

\* The call returns. These are Saves, IsSent and Applies.
Return(i, ready) ==
    /\ MarksKept(i) /\ ready.isKept
    /\ IsDiskOf(i, ready.disk)
    /\ \A k \in DOMAIN ready.messages : ready.messages[k] \in messages
    /\ Len(ready.committed) <= everHandedOut[i] /\ Agree(ready.committed, log[i], Len(ready.committed))
    /\ unsaved' = [unsaved EXCEPT ![i] = Append(@, ready)]
    /\ status'  = [status EXCEPT ![i] = Idle]
    /\ UNCHANGED <<specVars, disk, network, applied>>

\* A call that a crash interrupts is lost, too.
LostCall(i, ready) ==
    /\ status[i] # InCall /\ ~ready.isKept
    /\ unsaved' = [unsaved EXCEPT ![i] = Append(@, ready)]
    /\ status'  = [status EXCEPT ![i] = Doomed]
    /\ UNCHANGED <<specVars, disk, network, applied>>

----------------------------------------------------------------------------
\* The caller.

MarksSaved(i, n) == \A k \in 1..n : unsaved[i][k].isKept
MarksLost(i)     == status[i] # InCall /\ \A k \in DOMAIN unsaved[i] : ~unsaved[i][k].isKept

\* It saves the oldest Readys in one atomic write. Only then may it send their messages and apply their entries.
Save(i, n) ==
    LET released == SubSeq(unsaved[i], 1, n)
    IN /\ MarksSaved(i, n)
       /\ disk'    = [disk EXCEPT ![i] = unsaved[i][n].disk]
       /\ unsaved' = [unsaved EXCEPT ![i] = SubSeq(@, n + 1, Len(@))]
       /\ network' = network \cup {m \in AnyMessage : \E k \in DOMAIN released :
                                       \E l \in DOMAIN released[k].messages : m = released[k].messages[l]}
       /\ applied' = applied \cup {a \in Nat \X Any!Raft!Entry : \E k \in DOMAIN released :
                                       a[1] \in DOMAIN released[k].committed /\ a[2] = released[k].committed[a[1]]}
       /\ UNCHANGED <<specVars, status>>

Crash(i) ==
    /\ MarksLost(i)
    /\ unsaved' = [unsaved EXCEPT ![i] = << >>]
    /\ status'  = [status EXCEPT ![i] = Down]
    /\ UNCHANGED <<specVars, disk, network, applied>>

RunsInit ==
    /\ SnapshotsInit
    /\ status  = [i \in Server |-> Down]
    /\ unsaved = [i \in Server |-> << >>]
    /\ disk    = [i \in Server |-> [currentTerm |-> 0, votedFor |-> Nil, log |-> << >>, compacted |-> 0]]
    /\ network = {}
    /\ applied = {}

CallerSteps ==
    \/ \E i \in Server, ready \in Readys : Return(i, ready) \/ LostCall(i, ready)
    \/ \E i \in Server : \E n \in DOMAIN unsaved[i] : Save(i, n)
    \/ \E i \in Server : Crash(i)

RunsNext == Step \/ CallerSteps

----------------------------------------------------------------------------
\* What is claimed. Besides, each step above is one of RaftSnapshotsInduction or changes nothing there, so the state is
\* reachable, and all that is proved of the spec holds.

\* A message that arrives is genuine.
SentAreGenuine == network \subseteq messages

\* A server restarts from all of its durable state.
DiskIsDurable == \A i \in Server : status[i] = Down => IsDiskOf(i, disk[i])

\* No two state machines ever get different entries at one index, whatever crashes lie between.
AppliedAgree == \A a, b \in applied : a[1] = b[1] => a[2] = b[2]

----------------------------------------------------------------------------
\* The inductive invariant.

RunsOK ==
    /\ status \in [Server -> {Idle, InCall, Doomed, Down}]
    /\ unsaved \in [Server -> Seq(Readys)]
    /\ disk \in [Server -> Disks]
    /\ network \subseteq AnyMessage
    /\ applied \subseteq (Nat \X Any!Raft!Entry)

IsKept(i, k) == k \in DOMAIN unsaved[i] /\ unsaved[i][k].isKept

KeptComeFirst ==
    \A i \in Server : \A k \in DOMAIN unsaved[i] :
        ~unsaved[i][k].isKept => status[i] = Doomed /\ \A later \in DOMAIN unsaved[i] : later > k => ~unsaved[i][later].isKept

DownHasNone == \A i \in Server : status[i] = Down => Len(unsaved[i]) = 0

\* Between calls, the durable state is that of the last kept Ready, saved or not.
LastKeptIsDurable ==
    \A i \in Server : status[i] # InCall =>
        /\ ~IsKept(i, 1) => IsDiskOf(i, disk[i])
        /\ \A k \in DOMAIN unsaved[i] : IsKept(i, k) /\ ~IsKept(i, k + 1) => IsDiskOf(i, unsaved[i][k].disk)

KeptAreGenuine ==
    \A i \in Server : \A k \in DOMAIN unsaved[i] :
        unsaved[i][k].isKept => \A l \in DOMAIN unsaved[i][k].messages : unsaved[i][k].messages[l] \in messages

IsChosen(index, entry) ==
    \E t \in Led : \E k \in DOMAIN termLog[t] : Chosen(t, k) /\ index \in 1..k /\ termLog[t][index] = entry

CommittedAreChosen == \A i \in Server : \A k \in DOMAIN log[i] : k <= everHandedOut[i] => IsChosen(k, log[i][k])

ChosenRemain == \A index \in Nat, entry \in Any!Raft!Entry : IsChosen(index, entry) => IsChosen(index, entry)'

KeptAreChosen ==
    \A i \in Server : \A k \in DOMAIN unsaved[i] :
        unsaved[i][k].isKept => \A l \in DOMAIN unsaved[i][k].committed : IsChosen(l, unsaved[i][k].committed[l])

AppliedAreChosen == \A a \in applied : IsChosen(a[1], a[2])

THEOREM RunsInit /\ [][RunsNext]_<<specVars, callerVars>> =>
    [](Any!ElectionSafety /\ Any!StateMachineSafety /\ SentAreGenuine /\ DiskIsDurable /\ AppliedAgree)
=============================================================================
