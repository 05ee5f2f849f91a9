package dev.checkedraft.cluster.sim;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.Result;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the answers to writes against what the nodes apply. A write is applied at one index at most, with one result. One
 * that was refused is never applied, and one that is done or rejected has that result.
 */
final class AppliedWrites implements SimulatedService.Listener {
    private record Application(long index, Result result) {}

    private final Map<String, Application> applications = new HashMap<>();
    private final Map<String, Result> refusals = new HashMap<>();

    /** The first thing that went wrong; null if nothing has. An exception would count as one of the state machine. */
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

    /** @param hasSession whether a client may send the write again, so that a refusal says nothing about it */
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
