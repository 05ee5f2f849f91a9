package dev.checkedraft.host.disk;

/** The parts of messages that name a setting of the host. An application may put its own options in their place. */
public final class SettingHints {
    public static final String LIST_VOTERS = "list them as members, and give the same firstVoters as before";
    public static final String GIVE_FIRST_VOTERS = "give the initial ones as firstVoters";
    public static final String TRACE_ANEW = "start the node without a trace, or restore the cluster from a backup";
    public static final String RESTORE_AS_IS = "; only they have the last writes";
    public static final String MAKE_CERTIFICATES = "raft certs creates test certificates";
    public static final String USE_TLS = "or tls:";
    public static final String MORE_MEMORY = "give the JVM a larger heap";

    private SettingHints() {}
}
