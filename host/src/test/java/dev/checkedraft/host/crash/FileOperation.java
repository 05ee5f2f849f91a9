package dev.checkedraft.host.crash;

/**
 * A system call that changes a file or directory, or opens one.
 *
 * @param failed whether an error was injected instead
 * @param at the position of a write, or the size after a truncation
 * @param data the bytes of a write, or the target of a rename
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
record FileOperation(Kind kind, boolean failed, String path, int descriptor, int at, byte[] data) implements Event {
    enum Kind {
        OPEN,
        WRITE,
        TRUNCATE,
        FSYNC,
        MKDIR,
        REMOVE,
        RENAME
    }

    static boolean is(Event event, Kind kind) {
        return event instanceof FileOperation operation && operation.kind == kind;
    }

    @Override
    public String toString() {
        return (failed ? "failed " : "") + kind + " " + path;
    }
}
