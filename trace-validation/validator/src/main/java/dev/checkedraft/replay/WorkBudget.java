package dev.checkedraft.replay;

/**
 * Limits the work of one validation, so that no trace takes long. All its replays draw on the same budget: the first one, the
 * retries, the witness search and the exhaustive replay after that. Work is counted, not timed, so a trace gets the same
 * verdict on every machine.
 *
 * <p>Each event that is explained for the first time refills the budget a little. The total work is therefore at most linear
 * in the length of the trace, and a search that makes no progress stops soon.
 */
public final class WorkBudget {
    /** The limit to report once the budget is spent. */
    static final String SPENT = "too many spec steps are consistent with the trace to try them all";

    /** The cost of evaluating an action of the spec. The unit is about the cost of a step from the cache. */
    static final int STEP = 20;

    /** The cost of a search for {@code RareSteps}. */
    static final int RARE_STEPS = 100;

    /** The full budget, unless {@code --frontier} is raised. */
    private static final long FULL = 15_000_000;

    /** The refill for one event and server. It is a few times what the witness search needs on average. */
    private static final long REFILL = 500;

    private final long full;
    private final long refill;

    private long left;

    /** The most events that a replay has explained since the trace began or diverged, or the witness search began. */
    private long furthest;

    /** Creates the full budget for a cluster with this many servers. Raising {@code --frontier} raises it in proportion. */
    public WorkBudget(ValidatorOptions options, int servers) {
        double scale = Math.max(1.0, (double) options.frontier() / ValidatorOptions.DEFAULT.frontier());
        full = (long) (scale * FULL);
        refill = (long) (scale * REFILL * servers);
        left = full;
    }

    void spend(long work) {
        left -= work;
    }

    boolean isSpent() {
        return left <= 0;
    }

    /** The work that can be done before the next refill. */
    long left() {
        return left;
    }

    /** Notes that a replay has explained this many events. */
    void reach(long events) {
        if (events > furthest) {
            furthest = events;
            left = Math.min(full, left + refill);
        }
    }

    /** Notes that the witness search starts over. It gets a part of the budget even if the replays before it have left none. */
    void startWitnessSearch() {
        furthest = 0;
        left = Math.max(left, full / 8);
    }

    /** Notes that replays count their events from a divergence on. */
    void resume() {
        furthest = 0;
    }
}
