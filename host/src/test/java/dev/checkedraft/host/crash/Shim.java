package dev.checkedraft.host.crash;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Controls {@code shim.c}, in a JVM that {@link Preloaded} has started. */
final class Shim {
    static final int EIO = 5;
    static final int ENOSPC = 28;

    /**
     * Fails one operation.
     *
     * @param skip how many operations of these kinds succeed first
     * @param isPermanent whether all later operations fail too
     */
    record Fault(Set<Kind> kinds, int skip, int errno, boolean isPermanent) {
        /** Arms the fault until the recording stops. */
        @SuppressWarnings("EnumOrdinal") // the library has the same enum
        void arm() {
            setFault(kinds.stream().mapToInt(kind -> 1 << kind.ordinal()).sum(), skip, errno, isPermanent);
        }
    }

    static {
        load();
    }

    private Shim() {}

    @SuppressWarnings("restricted")
    private static void load() {
        System.load(System.getenv("LD_PRELOAD"));
    }

    static native void start(String directory);

    static native void stop();

    private static native void setFault(int kinds, int skip, int errno, boolean isPermanent);

    private static native byte[] takeRecorded();

    /** Returns the operations since the last call. */
    static List<FileOperation> take() {
        List<Kind> kinds = List.of(Kind.values());
        List<FileOperation> operations = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(takeRecorded()).order(ByteOrder.nativeOrder());
        while (in.hasRemaining()) {
            Kind kind = kinds.get(in.getInt());
            boolean failed = in.getInt() != 0;
            int descriptor = in.getInt();
            int at = in.getInt();
            byte[] path = new byte[in.getInt()];
            byte[] data = new byte[in.getInt()];
            in.get(path).get(data);
            operations.add(
                    new FileOperation(kind, failed, new String(path, StandardCharsets.UTF_8), descriptor, at, data));
        }
        return operations;
    }
}
