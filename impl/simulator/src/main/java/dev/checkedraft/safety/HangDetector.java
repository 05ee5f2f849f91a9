package dev.checkedraft.safety;

import com.sun.management.ThreadMXBean;
import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.schedule.Schedule;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects a call of the core that does not return. It measures CPU time, of which a correct core needs little even on a busy
 * machine. A thread in an endless loop cannot be stopped, so the process that calls {@link #start} has to exit.
 */
public final class HangDetector {
    private static final String CORE = RaftNode.class.getPackageName() + ".";

    /** Every thread that has called the core since {@link #start}. */
    private static final Map<Thread, Caller> CALLERS = new ConcurrentHashMap<>();

    private static volatile boolean isStarted = false;

    /** Released when memory runs out, so that enough is left to report it. */
    @SuppressWarnings("UnusedVariable") // it only reserves memory
    private static volatile byte @Nullable [] reserve = null;

    /** A call of the core with an input. */
    public interface Call {
        /** Describes the node and its input. */
        String what();

        /** The schedule of the run up to this call; null if there is none. */
        default @Nullable Schedule run() {
            return null;
        }
    }

    /** Holder class, initialized at the first call of the core: initialization is slow, and many commands never call the core. */
    private static final class Resources {
        static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        static {
            reserve = new byte[1 << 23];
        }
    }

    /** A thread and its current call. */
    private static final class Caller {
        final Thread thread = Thread.currentThread();
        volatile @Nullable Call current = null;

        /** The bytes that the thread had allocated when the call began. */
        long allocated = 0;

        // Used only by the watchdog thread: the last call seen, the CPU time when it was first seen, and how often it
        // was seen waiting.
        @Nullable
        Call lastSeen = null;

        long cpuTimeAtStart = 0;
        int waits = 0;

        /** Returns the current thread's record, and creates it on first use. */
        static Caller get() {
            return CALLERS.computeIfAbsent(Thread.currentThread(), thread -> new Caller());
        }

        /** The seconds for which the call has used the CPU or waited. Call this once per second. */
        @SuppressWarnings("ReferenceEquality") // an equal, later call is progress
        long seconds() {
            Call call = current;
            long used = Resources.THREADS.getThreadCpuTime(thread.threadId());
            if (call == null || call != lastSeen || position() == null) {
                lastSeen = call;
                cpuTimeAtStart = used;
                waits = 0;
            } else if (thread.getState() != Thread.State.RUNNABLE) {
                waits++;
            }
            return TimeUnit.NANOSECONDS.toSeconds(used - cpuTimeAtStart) + waits;
        }

        /** The innermost method and line of the core on this thread's stack; null if the thread is not in the core. */
        @Nullable
        String position() {
            for (StackTraceElement frame : thread.getStackTrace()) {
                if (frame.getClassName().startsWith(CORE)) {
                    return frame.getClassName() + "." + frame.getMethodName() + ", line " + frame.getLineNumber();
                }
            }
            return null;
        }
    }

    private HangDetector() {}

    /** Records that this thread is about to call the core. */
    public static void begin(Call call) {
        if (isStarted) {
            Caller caller = Caller.get();
            caller.allocated = Resources.THREADS.getThreadAllocatedBytes(caller.thread.threadId());
            caller.current = call;
        }
    }

    /** Records that the call has returned. */
    public static void end() {
        if (isStarted) {
            Caller.get().current = null;
        }
    }

    /**
     * Whether the current call of this thread has exhausted the memory, that is, allocated more than a quarter of the
     * heap.
     */
    public static boolean tookAllMemory() {
        reserve = null;
        Caller caller = CALLERS.get(Thread.currentThread());
        return caller != null
                && caller.current != null
                && Resources.THREADS.getThreadAllocatedBytes(caller.thread.threadId()) - caller.allocated
                        > Runtime.getRuntime().maxMemory() / 4;
    }

    /**
     * Starts to watch all threads that call the core.
     *
     * @param maxSeconds the maximum duration of a call, in seconds
     * @param onHang receives each call that takes longer, with its position in the core
     */
    public static void start(int maxSeconds, BiConsumer<Call, String> onHang) {
        isStarted = true;
        Daemons.start("call-watch", () -> watch(maxSeconds, onHang));
    }

    private static void watch(int maxSeconds, BiConsumer<Call, String> onHang) {
        while (!Thread.currentThread().isInterrupted()) {
            CALLERS.keySet().removeIf(thread -> !thread.isAlive());
            for (Caller caller : CALLERS.values()) {
                String position = caller.seconds() < maxSeconds ? null : caller.position();
                Call call = caller.lastSeen;
                if (call != null && position != null) {
                    onHang.accept(call, position);
                }
            }
            try {
                TimeUnit.SECONDS.sleep(1);
            } catch (InterruptedException e) {
                return;
            }
        }
    }
}
