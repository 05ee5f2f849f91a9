package dev.checkedraft.cluster.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.host.SimulatedHost;
import dev.checkedraft.host.SimulatedHost.Step;
import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.host.service.RaftException.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;

/** Tests the key-value store on a {@link SimulatedHost}, as a user would test a service. */
class KvStorePropertyTest {
    private static final List<String> KEYS = List.of("a", "b");

    @Provide
    Arbitrary<List<Step>> steps() {
        return Arbitraries.of(Step.class)
                .filter(step -> step != Step.FULL && step != Step.DROP_SESSION)
                .list()
                .ofMaxSize(80)
                .withSizeDistribution(RandomDistribution.uniform());
    }

    @Provide
    Arbitrary<List<KvWrite>> writes() {
        Arbitrary<String> values = Arbitraries.of("", "1", "2").injectNull(0.3);
        return Combinators.combine(Arbitraries.of(true, false), Arbitraries.of(KEYS), values, values)
                .as((isCas, key, expect, value) -> isCas ? cas(key, expect, value) : set(key, value))
                .list()
                .ofMaxSize(12)
                .withSizeDistribution(RandomDistribution.uniform());
    }

    private static KvWrite cas(String key, String expect, String value) {
        return new KvWrite(Op.CAS, 0, 0, key, expect, value);
    }

    private static KvWrite set(String key, String value) {
        return new KvWrite(value == null ? Op.DELETE : Op.PUT, 0, 0, key, null, value);
    }

    @Property(tries = 100)
    void behavesLikeAMap(@ForAll("writes") List<KvWrite> writes, @ForAll("steps") List<Step> steps) {
        SimulatedHost host = new SimulatedHost(KvStore::new, steps);
        Client client = new Client(host);
        Map<String, String> model = new HashMap<>();
        for (KvWrite write : writes) {
            boolean changes = write.op() == Op.CAS
                    ? Objects.equals(model.get(write.key()), write.expect())
                    : write.op() == Op.PUT || model.get(write.key()) != null;
            if (changes) {
                model.put(write.key(), write.value());
            }
            assertEquals(changes, client.write(write), host::toString);
            KEYS.forEach(key -> assertEquals(model.get(key), client.get(key), host::toString));
        }
    }

    @Property(tries = 50)
    void concurrentCompareAndSetLosesAndRepeatsNoUpdate(@ForAll("steps") List<Step> steps) {
        SimulatedHost host = new SimulatedHost(KvStore::new, steps);
        Runnable append = () -> {
            Client client = new Client(host);
            String seen;
            do {
                seen = client.get("a");
            } while (!client.write(cas("a", seen, Objects.requireNonNullElse(seen, "") + "x")));
        };
        host.run(append, append, append);
        assertEquals("xxx", new Client(host).get("a"), host::toString);
    }

    @Example
    void fullTableAcceptsOnlyDeletions() {
        Client client = new Client(
                new SimulatedHost(KvStore::new, List.of(Step.OK, Step.OK, Step.OK, Step.FULL, Step.FULL, Step.FULL)));
        KEYS.forEach(key -> client.write(set(key, "1")));
        assertEquals(
                Reason.FULL,
                assertThrows(RaftException.class, () -> client.write(set("c", "1")))
                        .reason());
        assertEquals(List.of(true, true), List.of(client.write(set("a", null)), client.write(cas("b", "1", null))));
    }

    private static final class Client {
        private final SimulatedHost host;
        private final long session;
        private long seq = 0;

        Client(SimulatedHost host) {
            this.host = host;
            session = retry(host::openSession);
        }

        /** Returns whether the write has changed its key. */
        boolean write(KvWrite write) {
            seq++;
            return retry(() -> host.write(session, seq, write.encoded())).contains("\"changed\":true");
        }

        String get(String key) {
            CommandResult result = CommandResult.ofReply(retry(() -> host.read(key)));
            return result.status() == 404 ? null : result.json().replaceFirst(".*\"value\":\"(.*)\"}", "$1");
        }

        private static <T> T retry(Supplier<CompletableFuture<T>> request) {
            while (true) {
                try {
                    return request.get().join();
                } catch (CompletionException e) {
                    RaftException failure = (RaftException) e.getCause();
                    if (!Set.of(Reason.UNKNOWN, Reason.BUSY, Reason.STOPPED).contains(failure.reason())) {
                        throw failure;
                    }
                }
            }
        }
    }
}
