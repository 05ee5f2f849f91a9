package dev.checkedraft.bench;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/** Commands of 8 bytes, created before the measurement and repeated cyclically. */
final class Commands {
    /** The number of distinct commands, a power of two. */
    private static final int DISTINCT = 1 << 14;

    private static final String[] ALL =
            IntStream.range(0, DISTINCT).mapToObj(k -> "cmd%05d".formatted(k)).toArray(String[]::new);

    private static final byte[][] BYTES = IntStream.range(0, DISTINCT)
            .mapToObj(k -> ByteBuffer.allocate(Long.BYTES).putLong(k).array())
            .toArray(byte[][]::new);

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Commands() {}

    /** The command with this number, for a Raft that takes bytes. */
    static byte[] bytes(long k) {
        return BYTES[(int) (k & (DISTINCT - 1))];
    }

    /** Reads the content, so that the check costs the same for a shared array as for a copy. */
    static boolean hasNumber(byte[] command, long k) {
        return command.length == Long.BYTES && (long) LONG.get(command, 0) == (k & (DISTINCT - 1));
    }

    /** The command with this number, starting at 0. */
    static String number(long k) {
        return ALL[(int) (k & (DISTINCT - 1))];
    }
}
