package dev.checkedraft.spec.variant;

/** The specs that can be walked. */
public enum WalkedSpec {
    RAFT("Raft", "hunt"),
    MEMBERSHIP("RaftMembership", "hunt-members");

    /** The module with the actions. */
    public final String module;

    /** The name of its walks for {@code raft check}. */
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
