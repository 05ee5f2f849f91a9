package dev.checkedraft.spec.variant;

/** The specs that {@code raft check} can search with random walks. */
public enum WalkedSpec {
    RAFT("Raft", "hunt"),
    MEMBERSHIP("RaftMembership", "hunt-members");

    /** The module with the actions. */
    public final String module;

    /** The model name of these walks in {@code raft check}. */
    public final String model;

    WalkedSpec(String module, String model) {
        this.module = module;
        this.model = model;
    }

    /** The module with the properties that need history variables. */
    public String properties() {
        return module + "Properties";
    }
}
