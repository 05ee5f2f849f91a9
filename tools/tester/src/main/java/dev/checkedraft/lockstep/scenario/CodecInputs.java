package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.Disk;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Generates codec and storage calls from the packets and records in test cases, both intact and corrupted. */
final class CodecInputs {
    private static final Set<String> CALLS = Set.of("packet", "record", "sum", "toTable", "fromTable");

    private static final int CORRUPTIONS_PER_SAMPLE = 12;
    private static final int MAX_SUMMED_RECORDS = 12;

    private CodecInputs() {}

    /** Whether an input is a stateless call, which needs no server. */
    static boolean isCodecCall(String input) {
        return CALLS.contains(Line.headOf(input));
    }

    /** Calls that decode a sample of the cases' records and packets of each kind, both intact and corrupted. */
    static List<String> decodeCalls(SeededRandom random, List<TestCase> cases) {
        Map<String, List<String>> byKind = new TreeMap<>();
        for (TestCase testCase : cases) {
            for (String key : List.of("packets", "save")) {
                for (String token : testCase.collect(key)) {
                    String kind = Formats.readHex(token).name();
                    byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(token);
                }
            }
        }
        List<String> inputs = new ArrayList<>();
        byKind.forEach((kind, tokens) -> {
            String call = kind.startsWith("record") ? "record " : "packet ";
            int samples = call.equals("record ") || kind.equals("Append") ? 20 : 4;
            for (int k = 0; k < samples; k++) {
                String token = longerOf(random.pick(tokens), random.pick(tokens));
                inputs.add(call + token);
                for (int variant = 0; variant < CORRUPTIONS_PER_SAMPLE; variant++) {
                    inputs.add(call + Corruption.corrupt(random, token));
                }
            }
        });
        return inputs;
    }

    private static String longerOf(String one, String other) {
        return one.length() < other.length() ? other : one;
    }

    /** Calls that merge a case's records so far, at random points, and convert the result to table rows and back. */
    static List<String> storageCalls(SeededRandom random, TestCase testCase) {
        List<String> written = new ArrayList<>();
        testCase.inputs().stream()
                .map(Line::of)
                .filter(input -> input.head().equals("open"))
                .forEach(input -> written.add(input.argument(2)));
        written.addAll(testCase.collect("save"));
        List<String> inputs = new ArrayList<>();
        Disk disk = new Disk(random);
        for (String record : written) {
            disk.write(record);
            List<String> records = disk.records();
            if (records.size() <= MAX_SUMMED_RECORDS && random.oneIn(3)) {
                inputs.add("sum " + Tokens.list(records));
                inputs.add("sum " + Tokens.list(corrupted(random, records)));
                addTableCalls(
                        random,
                        random.oneIn(4) ? record : Tokens.hex(disk.state().encode()),
                        inputs);
            }
        }
        return inputs;
    }

    /** Drops, duplicates or corrupts one of the records. */
    private static List<String> corrupted(SeededRandom random, List<String> intact) {
        List<String> records = new ArrayList<>(intact);
        if (!records.isEmpty()) {
            int at = random.mostlyLow(records.size());
            switch (random.below(6)) {
                case 0, 1 -> records.remove(at);
                case 2 -> records.add(at, random.pick(intact));
                case 3 -> records.set(at, Corruption.corrupt(random, records.get(at)));
                default -> records.set(at, Corruption.nudge(random, records.get(at)));
            }
        }
        return records;
    }

    private static void addTableCalls(SeededRandom random, String record, List<String> inputs) {
        inputs.add("toTable " + record);
        Line table = Line.of(JavaServer.reference().answer("toTable " + record));
        if (!table.isOk()) {
            return;
        }
        String header = table.field("header");
        List<String> rows = new ArrayList<>(table.items("rows"));
        inputs.add("fromTable " + header + " " + Tokens.list(rows));
        inputs.add("fromTable " + Corruption.corrupt(random, header) + " " + Tokens.list(rows));
        if (!rows.isEmpty()) {
            int at = random.below(rows.size());
            String row = corruptedRow(random, rows.remove(at));
            if (!random.oneIn(4)) {
                rows.add(at, random.oneIn(3) ? "1:1:1:00," + row : row);
            }
            inputs.add("fromTable " + header + " " + Tokens.list(rows));
        }
    }

    /** Changes at most one part of a row, {@code INDEX:TERM:IS-COMMAND:BYTES}. */
    private static String corruptedRow(SeededRandom random, String row) {
        List<String> parts = new ArrayList<>(Tokens.parts(row, 4));
        switch (random.below(5)) {
            case 0 -> parts.set(0, "" + random.oneOf(0L, Tokens.number(parts.get(0)) + random.oneOf(-1, 1)));
            case 1 -> parts.set(1, "" + random.below(2));
            case 2 -> parts.set(2, "" + random.below(2));
            case 3 -> parts.set(3, Corruption.corrupt(random, parts.get(3)));
            default -> {}
        }
        return String.join(":", parts);
    }
}
