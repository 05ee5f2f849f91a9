package dev.checkedraft.spec.proof;

/** What an {@link Obligation} is about: the initial state, any one state, or a step. */
public sealed interface Situation {
    /** The name by which reports, a plan's {@code help} and {@code raft prove --action} refer to it; empty if it has none. */
    String name();

    /** The initial state, and the constants. */
    record InitialState() implements Situation {
        @Override
        public String name() {
            return "Init";
        }
    }

    /** Any state in which the assumed facts hold, with no particular step. */
    record AnyState() implements Situation {
        @Override
        public String name() {
            return "";
        }
    }

    /**
     * A step that takes one path through an action.
     *
     * @param path the path's index among all paths through the next-state relation; in the proof of the Java core, the
     *     index of the call
     */
    record Step(String action, int path) implements Situation {
        @Override
        public String name() {
            return action;
        }
    }
}
