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
    private final long clusterId;
    private final String kind;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private BytesRewrite(ValueMapping mapping, long clusterId, String kind) {
        this.mapping = mapping;
        this.clusterId = clusterId;
        this.kind = kind;
    }

    /** Rewrites hex-encoded bytes. Malformed bytes are returned unchanged. */
    static String apply(String token, ValueMapping mapping, long clusterId) {
        byte[] bytes = Tokens.bytes(token);
        Field root = Formats.read(bytes);
        if (!root.tokenOf(Formats.CORRUPTION).isEmpty()) {
            return token;
        }
        BytesRewrite rewrite = new BytesRewrite(mapping, clusterId, root.name());
        rewrite.out.write(bytes[0]);
        root.parts().forEach(field -> rewrite.write(field, ""));
        return ForgedPackets.withChecksum(rewrite.out);
    }

    /** The cluster ID in packets: a checksum of the cluster name and the initial voters. */
    static long clusterId(String clusterName, List<String> voters) {
        BytesRewrite identity = new BytesRewrite(new ValueMapping(), 0, "");
        identity.writeNumber(0);
        identity.writeText(clusterName);
        identity.writeNames(voters.stream().map(Tokens::name).sorted().toList());
        CRC32C crc = new CRC32C();
        crc.update(identity.out.toByteArray());
        return crc.getValue();
    }

    /**
     * Writes one field with its values mapped.
     *
     * @param group the type of the value that contains the field; empty at the top level
     */
    private void write(Field field, String group) {
        switch (field.type()) {
            case "number", "flag" -> writeNumber(mapNumber(field.name(), Tokens.number(field.token()), group));
            case "text" -> writeText(field.token());
            // The field "start" holds the UUID of a rejoin, which is not renamed.
            case "name" -> writeText(field.name().equals("start") ? field.token() : mapping.name(field.token()));
            case "bytes" -> {
                byte[] command = Tokens.bytes(mapping.command(field.token()));
                writeNumber(command.length);
                out.writeBytes(command);
            }
            case "names" -> writeNames(renamed(field));
            case "voters" -> {
                writeNumber(field.parts().size());
                field.parts().stream()
                        .map(this::renamed)
                        .sorted(Comparator.comparing(List<String>::toString))
                        .forEach(this::writeNames);
            }
            default -> {
                if (field.type().equals("entries") || field.type().startsWith("optional")) {
                    writeNumber(field.parts().size());
                }
                field.parts().forEach(part -> write(part, field.type()));
            }
        }
    }

    private long mapNumber(String name, long value, String group) {
        return switch (name) {
            case "cluster" -> clusterId;
            case "currentTerm", "term" -> group.isEmpty() ? mapping.terms.apply(value) : mapping.logTerm(value);
            case "lastLogTerm", "prevLogTerm" -> mapping.logTerm(value);
            case "index",
                    "lastIndex",
                    "lastCommand",
                    "lastLogIndex",
                    "prevLogIndex",
                    "leaderCommit",
                    "matchIndex",
                    "from" -> mapping.indexes.apply(value);
            case "barrier", "acknowledged" -> mapping.indexes.applyIfNonzero(value);
            // A response echoes a counter of the server under test, whose own counters are not shifted.
            case "number", "attempt", "round" ->
                kind.endsWith("Response") ? value : mapping.counters.applyIfNonzero(value);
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

    private void writeNames(List<String> names) {
        writeNumber(names.size());
        names.forEach(name -> writeText(Tokens.ofName(name)));
    }

    private void writeText(String token) {
        out.writeBytes(ForgedPackets.encodeName(token));
    }

    private void writeNumber(long value) {
        out.writeBytes(Formats.varint(value));
    }
}
