package dev.checkedraft.host.table;

import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The rows of the service, as one call of its state machine sees them. Its changes can be undone. */
final class ServiceTable implements Table {
    private static final int MAX_CHANGED_ROWS = 50_000;
    private static final long MAX_WRITTEN_CHARACTERS = 16_000_000;

    private final NodeRows rows;
    private final long index;
    private boolean mayChange;

    /** The undo log: the value that each changed row had before this call, or null if the row did not exist. */
    private final Map<String, @Nullable String> before = new HashMap<>();

    private long writtenCharacters = 0;
    private int unfinishedChanges = 0;

    ServiceTable(NodeRows rows, long index, boolean mayChange) {
        this.rows = rows;
        this.index = index;
        this.mayChange = mayChange;
    }

    @Override
    public @Nullable String get(String name) {
        return rows.get(NodeRows.SERVICE.concat(name));
    }

    @Override
    public void put(String name, String text) {
        int length = name.length() + text.length();
        check(length > MAX_LENGTH ? StoredTexts.tooLong(length) : Texts.problem(name));
        check(Texts.problem(text));
        writtenCharacters += length;
        change(name, text);
    }

    private static void check(@Nullable String problem) {
        if (problem != null) {
            throw new Rejection(StoredTexts.invalidRow(problem));
        }
    }

    @Override
    public void remove(String name) {
        change(name, null);
    }

    private void change(String name, @Nullable String text) {
        if (!mayChange) {
            throw new IllegalStateException("only apply may change the table, and only until it returns");
        }
        String row = NodeRows.SERVICE.concat(name);
        boolean isFirst = !before.containsKey(row);
        if ((isFirst && before.size() == MAX_CHANGED_ROWS) || writtenCharacters > MAX_WRITTEN_CHARACTERS) {
            throw new Rejection(StoredTexts.tooManyChanges(MAX_CHANGED_ROWS, MAX_WRITTEN_CHARACTERS));
        }
        unfinishedChanges++;
        String old = rows.set(row, text);
        if (isFirst) {
            before.put(row, old);
        }
        unfinishedChanges--;
    }

    @Override
    public SortedMap<String, String> startingWith(String prefix) {
        return startingWith(prefix, "", Integer.MAX_VALUE);
    }

    @Override
    public SortedMap<String, String> startingWith(String prefix, String from, int limit) {
        return rows.startingWith(NodeRows.SERVICE, prefix, from, limit);
    }

    @Override
    public long index() {
        return index;
    }

    /** Whether a change was cut short by an error such as a stack overflow, so that it cannot be undone. */
    boolean isTorn() {
        return unfinishedChanges > 0;
    }

    void undo() {
        before.forEach(rows::set);
    }

    /** Forbids further changes, because the state machine's call has returned. */
    void close() {
        mayChange = false;
    }
}
