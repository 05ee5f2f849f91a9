---------------------------- MODULE MCOneMessage ----------------------------
(***************************************************************************)
(* The model of `raft check bounded`: all runs of a variant within small   *)
(* bounds, on a network that holds one message and loses the others.       *)
(* Bounding the number of messages sent would either not finish, or not    *)
(* reach a commit.                                                         *)
(*                                                                         *)
(* The class BoundedModel writes the module BoundedVariant and the         *)
(* configuration. Names end in _ to differ from those of the variant.      *)
(***************************************************************************)
EXTENDS BoundedVariant

\* Replaces an unedited Send.
KeepOne_(new_) ==
    IF messages \cup new_ = {} THEN messages' = {} ELSE \E m_ \in messages \cup new_ : messages' = {m_}

\* An action that adds to `messages` in another way is followed by a step that loses all but one.
Next_ ==
    IF \E m_ \in messages : messages # {m_}
    THEN KeepOne_({}) /\ UNCHANGED AllButMessages_
    ELSE VariantNext_

Within_ == \A i_ \in Server : currentTerm[i_] <= MaxTerm_ /\ Len(log[i_]) <= MaxLog_

Symmetry_ == Permutations_(Server)
=============================================================================
