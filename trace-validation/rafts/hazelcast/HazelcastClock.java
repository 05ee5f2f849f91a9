package hazelcast;

import com.hazelcast.internal.util.Clock;

/**
 * The virtual clock of the server that the current thread runs. Hazelcast loads this class by name, once for the JVM.
 */
public final class HazelcastClock extends Clock.ClockImpl {
    private static final ThreadLocal<Long> NOW = ThreadLocal.withInitial(() -> 0L);

    static void install() {
        System.setProperty("com.hazelcast.clock.impl", HazelcastClock.class.getName());
    }

    static void set(long millis) {
        NOW.set(millis);
    }

    @Override
    protected long currentTimeMillis() {
        return NOW.get();
    }
}
