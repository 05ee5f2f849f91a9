package example;

import dev.checkedraft.host.service.RaftClient;
import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.host.service.RaftException.Reason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** A blocking client of the {@link Bank}, for one thread. */
final class Teller {
    private static final Set<Reason> RETRIABLE = Set.of(Reason.UNKNOWN, Reason.BUSY, Reason.STOPPED);

    private final Supplier<RaftClient> nodes;
    private long session = 0;
    private long seq = 0;

    /** @param nodes picks the node for each attempt. In production, it fails over and backs off */
    Teller(Supplier<RaftClient> nodes) {
        this.nodes = nodes;
    }

    /** Returns whether the money was moved. After an exception, that is unknown. */
    boolean transfer(String from, String to, long amount) {
        if (session == 0) {
            session = retry(() -> nodes.get().openSession());
        }
        seq++;
        try {
            retry(() -> nodes.get().write(session, seq, from + " " + to + " " + amount));
            return true;
        } catch (RaftException e) {
            if (e.reason() == Reason.INVALID) {
                return false;
            }
            session = 0; // it may have expired
            throw e;
        }
    }

    long balance(String account) {
        return Long.parseLong(retry(() -> nodes.get().read(account)));
    }

    private static <T> T retry(Supplier<CompletableFuture<T>> request) {
        while (true) {
            try {
                return request.get().join();
            } catch (CompletionException e) {
                RaftException failure = (RaftException) e.getCause();
                if (!RETRIABLE.contains(failure.reason())) {
                    throw failure;
                }
            }
        }
    }
}
