package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.substitute.Edits;
import java.util.List;
import java.util.stream.Stream;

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

    /** The roots of a check of this spec's theorems, for {@link Edits}. */
    public List<String> roots() {
        return Stream.concat(
                        (this == RAFT ? Edits.FIXED : Edits.MEMBERS).stream(),
                        Stream.of(module, properties()).flatMap(one -> Stream.of(one + "!FORMULAS", one + "!ASSUME")))
                .toList();
    }
}
