package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Makes the inputs that only read and write bytes, from the packets and records of lives. Some are whole, some damaged. */
final class Bytes {
    private static final Set<String> CALLS = Set.of("packet", "record", "sum", "toTable", "fromTable");

    private static final int VARIANTS = 12;
    private static final int LONGEST_SUM = 12;

    private Bytes() {}

    /** Whether an input is one of these, which needs no server. */
    static boolean isCall(String input) {
        return CALLS.contains(Line.headOf(input));
    }

    /** Decodes a few packets of each kind, and a few records. */
    static List<String> decoding(Dice dice, List<Life> lives) {
        Map<String, List<String>> byKind = new TreeMap<>();
        for (Life life : lives) {
            for (String key : List.of("packets", "save", "record")) {
                for (String word : life.all(key)) {
                    String kind = Formats.read(Words.bytes(word)).name();
                    byKind.computeIfAbsent(kind, first -> new ArrayList<>()).add(word);
                }
            }
        }
        List<String> inputs = new ArrayList<>();
        byKind.forEach((kind, words) -> {
            String call = kind.startsWith("record") ? "record " : "packet ";
            for (int k = 0; k < (call.equals("record ") || kind.equals("Append") ? 20 : 4); k++) {
                String word = longerOf(dice.among(words), dice.among(words));
                inputs.add(call + word);
                for (int variant = 0; variant < VARIANTS; variant++) {
                    inputs.add(call + Damage.any(dice, word));
                }
            }
        });
        return inputs;
    }

    private static String longerOf(String one, String other) {
        return one.length() < other.length() ? other : one;
    }

    /** Adds up the records of a life at some moments, and puts the sums into tables and back. */
    static List<String> storing(Dice dice, Life life) {
        List<String> written = new ArrayList<>();
        life.inputs().stream()
                .map(Line::of)
                .filter(input -> input.head().equals("open") || input.head().equals("start"))
                .forEach(input -> written.addAll(Words.items(input.argument(2))));
        written.addAll(life.all("record"));
        written.addAll(life.all("save"));
        List<String> inputs = new ArrayList<>();
        Disk disk = new Disk(dice);
        for (String record : written) {
            disk.write(record, false);
            List<String> records = disk.records();
            if (records.size() <= LONGEST_SUM && dice.oneIn(3)) {
                inputs.add("sum " + Words.list(records));
                inputs.add("sum " + Words.list(spoiled(dice, records)));
                addTables(dice, dice.oneIn(4) ? record : Words.hex(disk.state().encode()), inputs);
            }
        }
        return inputs;
    }

    /** Removes, repeats or damages one of some records. */
    static List<String> spoiled(Dice dice, List<String> whole) {
        List<String> records = new ArrayList<>(whole);
        if (!records.isEmpty()) {
            int at = dice.mostlyLow(records.size());
            switch (dice.below(6)) {
                case 0, 1 -> records.remove(at);
                case 2 -> records.add(at, dice.among(whole));
                case 3 -> records.set(at, Damage.any(dice, records.get(at)));
                default -> records.set(at, Damage.slight(dice, records.get(at)));
            }
        }
        return records;
    }

    private static void addTables(Dice dice, String record, List<String> inputs) {
        inputs.add("toTable " + record);
        Line table = Line.of(JavaServer.reference().answer("toTable " + record));
        if (!table.isOk()) {
            return;
        }
        String header = table.field("header");
        List<String> rows = new ArrayList<>(table.items("rows"));
        inputs.add("fromTable " + header + " " + Words.list(rows));
        inputs.add("fromTable " + Damage.any(dice, header) + " " + Words.list(rows));
        if (!rows.isEmpty()) {
            int at = dice.below(rows.size());
            String row = spoiledRow(dice, rows.remove(at));
            if (!dice.oneIn(4)) {
                rows.add(at, dice.oneIn(3) ? "1:1:1:00," + row : row);
            }
            inputs.add("fromTable " + header + " " + Words.list(rows));
        }
    }

    private static String spoiledRow(Dice dice, String row) {
        List<String> parts = new ArrayList<>(Words.parts(row, 4));
        switch (dice.below(5)) {
            case 0 -> parts.set(0, "" + dice.oneOf(0L, Words.number(parts.get(0)) + dice.oneOf(-1, 1)));
            case 1 -> parts.set(1, "" + dice.below(2));
            case 2 -> parts.set(2, "" + dice.below(2));
            case 3 -> parts.set(3, Damage.any(dice, parts.get(3)));
            default -> {}
        }
        return String.join(":", parts);
    }
}
