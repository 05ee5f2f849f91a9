package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Words;
import java.io.ByteArrayOutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/** Encodes a packet or record again, with its values mapped and its sets in their new order. */
final class BytesRewrite {
    private final ValueMapping mapping;
    private final long cluster;
    private final String kind;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private BytesRewrite(ValueMapping mapping, long cluster, String kind) {
        this.mapping = mapping;
        this.cluster = cluster;
        this.kind = kind;
    }

    /** Takes and returns a word. Bytes that cannot be split into fields stay as they are. */
    static String of(String word, ValueMapping mapping, long cluster) {
        byte[] bytes = Words.bytes(word);
        Field whole = Formats.read(bytes);
        if (!whole.wordOf(Formats.DAMAGE).isEmpty()) {
            return word;
        }
        BytesRewrite rewrite = new BytesRewrite(mapping, cluster, whole.name());
        rewrite.out.write(bytes[0]);
        whole.parts().forEach(field -> rewrite.write(field, ""));
        return ForgedPackets.sealed(rewrite.out);
    }

    /** The checksum by which packets name a cluster with these initial voters. */
    static long cluster(String clusterName, List<String> voters) {
        BytesRewrite identity = new BytesRewrite(new ValueMapping(), 0, "");
        identity.number(0);
        identity.text(clusterName);
        identity.names(voters.stream().map(Words::name).sorted().toList());
        CRC32C crc = new CRC32C();
        crc.update(identity.out.toByteArray());
        return crc.getValue();
    }

    /** @param group the type of the value that contains the field; empty at the top level */
    private void write(Field field, String group) {
        switch (field.type()) {
            case "number", "flag" -> number(mapped(field.name(), Words.number(field.word()), group));
            case "text" -> text(field.word());
            case "name" -> text(field.name().equals("start") ? field.word() : mapping.name(field.word()));
            case "bytes" -> {
                byte[] command = Words.bytes(mapping.command(field.word()));
                number(command.length);
                out.writeBytes(command);
            }
            case "names" -> names(renamed(field));
            case "voters" -> {
                number(field.parts().size());
                field.parts().stream()
                        .map(this::renamed)
                        .sorted(Comparator.comparing(List<String>::toString))
                        .forEach(this::names);
            }
            default -> {
                if (field.type().equals("entries") || field.type().startsWith("optional")) {
                    number(field.parts().size());
                }
                field.parts().forEach(part -> write(part, field.type()));
            }
        }
    }

    private long mapped(String name, long value, String group) {
        return switch (name) {
            case "cluster" -> cluster;
            case "currentTerm", "term" -> group.isEmpty() ? mapping.terms.of(value) : mapping.logTerm(value);
            case "lastLogTerm", "prevLogTerm" -> mapping.logTerm(value);
            case "index",
                    "lastIndex",
                    "lastCommand",
                    "lastLogIndex",
                    "prevLogIndex",
                    "leaderCommit",
                    "matchIndex",
                    "from" -> mapping.indexes.of(value);
            case "barrier", "acknowledged" -> mapping.indexes.unlessZero(value);
            // A response repeats the server's own counter, which always starts small.
            case "number", "attempt", "round" -> kind.endsWith("Response") ? value : mapping.counters.unlessZero(value);
            case "promise" -> mapping.timeScale * value;
            case "stamp" -> mapping.time(value);
            default -> value;
        };
    }

    private List<String> renamed(Field set) {
        return set.parts().stream()
                .map(name -> Words.name(mapping.name(name.word())))
                .sorted()
                .toList();
    }

    private void names(List<String> names) {
        number(names.size());
        names.forEach(name -> text(Words.ofName(name)));
    }

    private void text(String word) {
        out.writeBytes(ForgedPackets.name(word));
    }

    private void number(long value) {
        out.writeBytes(Formats.encoded(value));
    }
}
