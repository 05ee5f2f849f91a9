package dev.checkedraft.host;

import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * A job queue with the commands {@code add JOB}, {@code claim NOW} and {@code done TOKEN}. A job is handed out again when
 * its claim expires. Release 2, once activated, replies to {@code done} with a consecutive receipt number.
 */
record JobQueue(int release) implements StateMachine {
    static final long CLAIM_MILLIS = 30_000;

    private static final String JOBS = "job/";
    private static final String READY = JOBS + "ready/";
    private static final String CLAIMED = JOBS + "claimed/";
    private static final int PAGE_ROWS = 100;

    @Override
    public String apply(String command, Table table) {
        String argument = command.substring(command.indexOf(' ') + 1);
        if (release == 2 && command.equals("activate 2")) {
            table.put("level", "2");
            return "ok";
        } else if (command.matches("add \\S+")) {
            table.put(READY + padded(table.index()), argument);
            return "ok";
        } else if (command.matches("claim [0-9]{1,15}")) {
            return claim(Long.parseLong(argument), table);
        } else if (command.startsWith("done ") && table.get(CLAIMED + argument) != null) {
            table.remove(CLAIMED + argument);
            return release == 2 && number("level", table) == 2 ? nextReceipt(table) : "ok";
        }
        throw new Rejection("expected add, claim, or done with a current token");
    }

    /** Replies with {@code TOKEN JOB}, or with nothing. A token begins with its expiry time. */
    private static String claim(long time, Table table) {
        long now = Math.max(time, number("now", table));
        table.put("now", Long.toString(now));
        SortedMap<String, String> expired = table.startingWith(CLAIMED, "", 1).headMap(CLAIMED + padded(now));
        SortedMap<String, String> head = expired.isEmpty() ? table.startingWith(READY, "", 1) : expired;
        if (head.isEmpty()) {
            return "";
        }
        String job = head.get(head.firstKey());
        String token = padded(now + CLAIM_MILLIS) + "." + table.index();
        table.remove(head.firstKey());
        table.put(CLAIMED + token, job);
        return token + " " + job;
    }

    private static String nextReceipt(Table table) {
        table.put("receipts", Long.toString(number("receipts", table) + 1));
        return table.get("receipts");
    }

    /** Returns the page of unfinished jobs that follows a row, as lines of {@code ROW JOB}. */
    @Override
    public String query(String lastRow, Table table) {
        return table.startingWith(JOBS, lastRow + '\0', PAGE_ROWS).entrySet().stream()
                .map(row -> row.getKey() + " " + row.getValue())
                .collect(Collectors.joining("\n"));
    }

    /** Claims must work in a full queue, or it could never be emptied. */
    @Override
    public boolean grows(String command) {
        return command.startsWith("add ");
    }

    private static long number(String row, Table table) {
        return Long.parseLong(Objects.requireNonNullElse(table.get(row), "0"));
    }

    private static String padded(long number) {
        return String.format(Locale.ROOT, "%019d", number);
    }
}
