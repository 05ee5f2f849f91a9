------------------------------- MODULE TLAPS --------------------------------
\* The name that RaftElectionSafety takes from TLAPS's module, so that SANY parses it without TLAPS.
PTL == TRUE
=============================================================================
