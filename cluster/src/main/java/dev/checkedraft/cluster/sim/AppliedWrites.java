package dev.checkedraft.cluster.sim;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.Result;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the answers to writes against what the nodes apply. A write must be applied at no more than one index, with
 * the same result on all nodes. A refused write must never be applied, and a successful or rejected write must have
 * been applied with the result that its client got.
 */
final class AppliedWrites implements SimulatedService.Listener {
    private record Application(long index, Result result) {}

    private final Map<String, Application> applications = new HashMap<>();
    private final Map<String, Result> refusals = new HashMap<>();

    /**
     * The first problem found; null if there is none. It is stored, since an exception would be blamed on the state
     * machine.
     */
    private @Nullable String problem = null;

    @Override
    public void applied(String name, long index, Result result) {
        Application now = new Application(index, result);
        Application first = applications.putIfAbsent(name, now);
        if (first != null && !first.equals(now)) {
            fail("the write " + name + " is applied twice: " + first + " and " + now);
        }
        checkNotBoth(name);
    }

    /**
     * Checks the answer that a client got for a write.
     *
     * @param hasSession whether the client may retry the write, so that it may still be applied after a refusal
     */
    void answered(String name, Result result, boolean hasSession) {
        Reason reason = result.reason();
        Application application = applications.get(name);
        if (reason == null || reason == Reason.INVALID) {
            if (application == null || !application.result.equals(result)) {
                fail("the write " + name + " has the answer " + result + ", but "
                        + (application == null ? "was not applied" : "was applied as " + application));
            }
        } else if (reason != Reason.UNKNOWN && !hasSession) {
            refusals.put(name, result);
            checkNotBoth(name);
        }
    }

    private void checkNotBoth(String name) {
        if (applications.containsKey(name) && refusals.containsKey(name)) {
            fail("the write " + name + " was refused with " + refusals.get(name) + ", but is applied: "
                    + applications.get(name));
        }
    }

    private void fail(String what) {
        problem = problem == null ? what : problem;
    }

    /** The index at which a write was applied; 0 if it was not. */
    long index(String name) {
        Application application = applications.get(name);
        return application == null ? 0 : application.index;
    }

    @Nullable
    String problem() {
        return problem;
    }
}
