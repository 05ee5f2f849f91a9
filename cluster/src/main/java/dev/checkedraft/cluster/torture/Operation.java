package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient.KvResponse;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A client's operation on one key, with its result. Times are values of one counter, which increases at each call and
 * each return.
 *
 * @param kind the type of the operation
 * @param expect for a compare-and-set, the expected value; null for none
 * @param value the new value of a put or a compare-and-set, or the value that a get returned; null for none
 * @param changed whether a delete or a compare-and-set changed the key, according to its result
 * @param call the time of the call
 * @param end the time of the return; {@link #OPEN} if it never returned: then it may take effect at any time after its
 *     call, or never
 */
record Operation(
        Kind kind, @Nullable String expect, @Nullable String value, boolean changed, long call, long end) {
    /** The return time of an operation that never returned. */
    static final long OPEN = Long.MAX_VALUE;

    /** The types of operations. */
    enum Kind {
        GET,
        PUT,
        DELETE,
        CAS
    }

    boolean isOpen() {
        return end == OPEN;
    }

    /** The operation with its result. */
    Operation answered(KvResponse answer, long time) {
        return new Operation(kind, expect, kind == Kind.GET ? answer.value() : value, answer.changed(), call, time);
    }

    /** The operation as it was before it returned. */
    Operation opened() {
        return new Operation(kind, expect, value, true, call, OPEN);
    }

    /** Whether this operation could have had its result if the key's value was {@code now}. */
    boolean mayFollow(@Nullable String now) {
        return switch (kind) {
            case GET -> Objects.equals(now, value);
            case PUT -> true;
            case DELETE -> isOpen() || changed == (now != null);
            case CAS -> isOpen() || changed == Objects.equals(now, expect);
        };
    }

    /** The key's value after this operation, if it was {@code now} before. */
    @Nullable
    String after(@Nullable String now) {
        return switch (kind) {
            case GET -> now;
            case PUT -> value;
            case DELETE -> null;
            case CAS -> Objects.equals(now, expect) ? value : now;
        };
    }

    @Override
    public String toString() {
        String what = switch (kind) {
            case GET -> "get, found " + value;
            case PUT -> "put " + value;
            case DELETE -> "delete, " + (changed ? "found a value" : "found none");
            case CAS -> "cas from " + expect + " to " + value + (changed ? ", done" : ", not as expected");
        };
        return call + "-" + (isOpen() ? "?" : end) + " " + (isOpen() ? what.split(",", 2)[0] : what);
    }
}
