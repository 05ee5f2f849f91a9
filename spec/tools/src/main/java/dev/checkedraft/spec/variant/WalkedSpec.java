package dev.checkedraft.spec.variant;

/** The specs that can be walked. */
public enum WalkedSpec {
    RAFT("Raft", "hunt", 300_000),
    MEMBERSHIP("RaftMembership", "hunt-members", 200_000);

    /** The module with the actions. */
    public final String module;

    /** The name of its walks for {@code raft check}. */
    public final String model;

    /** The length of a full search. */
    public final int steps;

    WalkedSpec(String module, String model, int steps) {
        this.module = module;
        this.model = model;
        this.steps = steps;
    }

    /** The module with the properties that need history variables. */
    public String properties() {
        return module + "Properties";
    }
}
