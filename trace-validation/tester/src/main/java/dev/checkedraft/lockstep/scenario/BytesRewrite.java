package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.io.ByteArrayOutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/** Re-encodes a packet or record under a {@link ValueMapping}, re-sorting its sets of names. */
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

    /** Rewrites hex-encoded bytes. Malformed bytes are returned unchanged. */
    static String of(String token, ValueMapping mapping, long cluster) {
        byte[] bytes = Tokens.bytes(token);
        Field root = Formats.read(bytes);
        if (!root.tokenOf(Formats.CORRUPTION).isEmpty()) {
            return token;
        }
        BytesRewrite rewrite = new BytesRewrite(mapping, cluster, root.name());
        rewrite.out.write(bytes[0]);
        root.parts().forEach(field -> rewrite.write(field, ""));
        return ForgedPackets.withChecksum(rewrite.out);
    }

    /** The cluster ID in packets: a checksum of the cluster name and the initial voters. */
    static long clusterId(String clusterName, List<String> voters) {
        BytesRewrite identity = new BytesRewrite(new ValueMapping(), 0, "");
        identity.number(0);
        identity.text(clusterName);
        identity.names(voters.stream().map(Tokens::name).sorted().toList());
        CRC32C crc = new CRC32C();
        crc.update(identity.out.toByteArray());
        return crc.getValue();
    }

    /** @param group the type of the value that contains the field; empty at the top level */
    private void write(Field field, String group) {
        switch (field.type()) {
            case "number", "flag" -> number(mapped(field.name(), Tokens.number(field.token()), group));
            case "text" -> text(field.token());
            case "name" -> text(field.name().equals("start") ? field.token() : mapping.name(field.token()));
            case "bytes" -> {
                byte[] command = Tokens.bytes(mapping.command(field.token()));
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
                .map(name -> Tokens.name(mapping.name(name.token())))
                .sorted()
                .toList();
    }

    private void names(List<String> names) {
        number(names.size());
        names.forEach(name -> text(Tokens.ofName(name)));
    }

    private void text(String token) {
        out.writeBytes(ForgedPackets.name(token));
    }

    private void number(long value) {
        out.writeBytes(Formats.encoded(value));
    }
}
