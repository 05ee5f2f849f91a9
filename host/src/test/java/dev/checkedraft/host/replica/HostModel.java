package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.Result;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a host's rows must be after a log, by the documented rules and formats. It shares no code with the host: it copies
 * all rows for each entry, and has no undo, checkpoint or snapshot.
 */
final class HostModel {
    static final int MAX_SESSIONS = 3;

    private static final Pattern ENTRY =
            Pattern.compile("(?s)@(\\w+)\\.\\d+\\.(\\w+) (open|expire|write|session (\\d+) (\\d+)) ?(.*)");
    private static final Ledger SERVICE = new Ledger();

    private record Session(long seq, long used, Result last) {}

    private record MapTable(SortedMap<String, String> rows, long index) implements Table {
        @Override
        public String get(String name) {
            return rows.get(name);
        }

        @Override
        public void put(String name, String text) {
            rows.put(name, text);
        }

        @Override
        public void remove(String name) {
            rows.remove(name);
        }

        @Override
        public SortedMap<String, String> startingWith(String prefix) {
            SortedMap<String, String> found = new TreeMap<>(rows);
            found.keySet().removeIf(name -> !name.startsWith(prefix));
            return found;
        }
    }

    private SortedMap<String, String> table = new TreeMap<>();
    private final Map<Long, Session> sessions = new TreeMap<>();
    private final Map<String, String> hostRows = new TreeMap<>();
    long index = 0;

    /** The last entry without its request ID, such as {@code open}, and its result; null if it was no client's. */
    String request = null;

    Result result = null;

    private HostModel copy() {
        HostModel copy = new HostModel();
        copy.table = table;
        copy.sessions.putAll(sessions);
        copy.hostRows.putAll(hostRows);
        copy.index = index;
        return copy;
    }

    /** The state after one more entry, which is empty if it has no command. */
    HostModel after(String entry) {
        HostModel next = copy();
        next.index++;
        if (entry.startsWith("@cluster ")) {
            next.hostRows.putIfAbsent("cluster", entry.substring("@cluster ".length()) + " " + next.index);
        } else if (!entry.isEmpty()) {
            Matcher fields = ENTRY.matcher(entry);
            assertTrue(fields.matches(), entry);
            next.request = entry.substring(fields.start(3));
            next.result = next.apply(fields);
        }
        return next;
    }

    /** The first state of a cluster that is restored from this one, and is identified so. */
    HostModel restoredAs(String origin) {
        assertNotEquals(hostRows.getOrDefault("restored", ""), origin);
        HostModel restored = copy();
        restored.hostRows.clear();
        restored.hostRows.put("restored", origin);
        return restored;
    }

    private Result apply(Matcher fields) {
        String argument = fields.group(6);
        long limit = Long.parseLong(fields.group(2), 36);
        return switch (fields.group(3)) {
            case "open" -> open(Long.parseLong(fields.group(1), 36));
            case "expire" -> Result.done("" + keepNewest(Integer.parseInt(argument)));
            case "write" -> execute(argument, limit);
            default -> write(Long.parseLong(fields.group(4)), Long.parseLong(fields.group(5)), argument, limit);
        };
    }

    private Result open(long start) {
        long random = (1L << 52) + Math.floorMod(SplitMix64.mix(start + SplitMix64.STEP * index), 1L << 52);
        long number = hostRows.containsKey("restored") ? random : index;
        sessions.put(number, new Session(0, index, Result.done("")));
        keepNewest(MAX_SESSIONS);
        return Result.done("" + number);
    }

    private int keepNewest(int count) {
        List<Long> expired = sessions.keySet().stream()
                .sorted(Comparator.comparingLong(number -> -sessions.get(number).used))
                .skip(count)
                .toList();
        expired.forEach(sessions::remove);
        return expired.size();
    }

    private Result write(long number, long seq, String command, long limit) {
        Session session = sessions.get(number);
        if (session == null) {
            return Result.failed(Reason.NO_SESSION, "");
        } else if (seq <= session.seq) {
            sessions.put(number, new Session(session.seq, index, session.last));
            return seq == session.seq ? session.last : Result.failed(Reason.CONFLICT, "");
        }
        Result executed = execute(command, limit);
        if (executed.reason() != Reason.FULL) {
            sessions.put(number, new Session(seq, index, executed));
        }
        return executed;
    }

    private Result execute(String command, long limit) {
        if (bytes() >= limit && SERVICE.grows(command)) {
            return Result.failed(Reason.FULL, "");
        }
        SortedMap<String, String> changed = new TreeMap<>(table);
        try {
            Result done = Result.done(SERVICE.apply(command, new MapTable(changed, index)));
            table = changed;
            return done;
        } catch (Rejection e) {
            return Result.failed(Reason.INVALID, e.getMessage());
        }
    }

    String query(String question) {
        return SERVICE.query(question, new MapTable(table, index));
    }

    /** All rows, as a node stores them. */
    Map<String, String> rows() {
        Map<String, String> rows = new TreeMap<>(hostRows);
        table.forEach((name, text) -> rows.put("key " + name, text));
        sessions.forEach((number, session) -> rows.put(
                "ses " + number,
                session.seq + " " + session.used + (session.last.reason() == null ? " " : "!") + session.last.text()));
        return rows;
    }

    long bytes() {
        return rows().entrySet().stream()
                .mapToLong(row -> 200 + bytes(row.getKey()) + bytes(row.getValue()))
                .sum();
    }

    private static long bytes(String text) {
        return text.length() * (text.chars().allMatch(character -> character < 256) ? 1L : 2L);
    }
}
