package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Corrupts one part of a packet or record. It usually fixes the checksum, so that the decoder sees the change. */
public final class Corruption {
    /** Decoders accept only numbers below this. */
    private static final long NUMBER_LIMIT = 1L << 59;

    /** Length-prefixed strings in hex: empty, a stray byte, an overlong zero, a surrogate, U+FFFD, and two server names. */
    private static final List<String> EDGE_CASE_STRINGS =
            List.of("00", "01ff", "02c080", "03eda080", "03efbfbd", "0161", "0162");

    private final SeededRandom random;
    private final byte[] bytes;
    private final List<Field> fields = new ArrayList<>();

    private Corruption(SeededRandom random, byte[] bytes) {
        this.random = random;
        this.bytes = bytes;
    }

    /** Applies a random corruption to hex-encoded bytes. It never turns one valid format byte into another. */
    public static String corrupt(SeededRandom random, String token) {
        Corruption corruption = parse(random, token);
        return corruption.fields.isEmpty() ? token : Tokens.hex(corruption.corrupt());
    }

    /** Changes one number slightly or flips one flag, which often yields another valid packet. */
    static String nudge(SeededRandom random, String token) {
        Corruption corruption = parse(random, token);
        corruption.fields.removeIf(field -> !isNumber(field) || field.name().equals("cluster"));
        if (corruption.fields.isEmpty()) {
            return token;
        }
        Field field = random.pick(corruption.fields);
        long number = Tokens.number(field.token());
        long other = field.type().equals("flag") ? 1 - number : number + random.oneOf(-2, -1, -1, 1, 1, 2);
        return Tokens.hex(corruption.replace(field, Formats.varint(Math.max(0, other))));
    }

    private static Corruption parse(SeededRandom random, String token) {
        Corruption corruption = new Corruption(random, Tokens.bytes(token));
        Field root = Formats.read(corruption.bytes);
        if (root.tokenOf(Formats.CORRUPTION).isEmpty()) {
            root.visit("", (path, field) -> corruption.fields.add(field));
        }
        return corruption;
    }

    private static boolean isNumber(Field field) {
        return field.type().equals("number") || field.type().equals("flag");
    }

    private byte[] corrupt() {
        int checksumStart = bytes.length - Integer.BYTES;
        int at = 1 + random.below(checksumStart - 1);
        return switch (random.below(30)) {
            // In order: truncation, a bit flip, an unknown format, a trailing byte, missing fields, a changed byte.
            case 0 -> Arrays.copyOf(bytes, random.mostlyLow(bytes.length) + random.below(2));
            case 1 -> withBitFlipped(1 + random.below(bytes.length - 1));
            case 2 ->
                Formats.splice(bytes, 0, 1, new byte[] {random.oneOf((byte) 0, (byte) 2, (byte) 69, (byte) -127)});
            case 3 -> Formats.splice(bytes, checksumStart, checksumStart, new byte[1]);
            case 4 -> Formats.splice(bytes, at, checksumStart, new byte[0]);
            case 5, 6 -> Formats.splice(bytes, at, at + 1, new byte[] {(byte) (bytes[at] + random.oneOf(-1, 1, 128))});
            default -> changeField(random.pick(fields));
        };
    }

    private byte[] withBitFlipped(int at) {
        byte[] copy = bytes.clone();
        copy[at] ^= (byte) (1 << random.below(8));
        return copy;
    }

    private byte[] changeField(Field field) {
        if (isNumber(field)) {
            return changeNumber(field);
        } else if (!field.token().isEmpty()) {
            return replace(field, Tokens.bytes(random.pick(EDGE_CASE_STRINGS)));
        }
        return field.isGroup() ? changeField(random.pick(field.parts())) : changeList(field);
    }

    private byte[] changeNumber(Field field) {
        if (random.oneIn(15)) {
            byte[] overlongVarint = {(byte) (bytes[field.to() - 1] | 0x80), 0};
            return Formats.splice(bytes, field.to() - 1, field.to(), overlongVarint);
        }
        long number = Tokens.number(field.token());
        long large = random.oneOf((1L << 32) - 1, 1L << 32, NUMBER_LIMIT - 1, NUMBER_LIMIT, -1L);
        return replace(
                field, Formats.varint(random.oneOf(0L, 1L, number + 1, number + 1, Math.max(0, number - 1), large)));
    }

    /** Removes, duplicates or reorders items. */
    private byte[] changeList(Field list) {
        List<Field> items = new ArrayList<>(list.parts());
        if (items.isEmpty()) {
            return replace(list, Tokens.bytes("010161")); // a list with the one name "a"
        }
        Field item = items.remove(random.below(items.size()));
        for (int copies = random.below(3); copies > 0; copies--) {
            items.add(random.below(items.size() + 1), item);
        }
        StringBuilder token = new StringBuilder(Tokens.hex(Formats.varint(items.size())));
        items.forEach(kept -> token.append(Tokens.hex(Arrays.copyOfRange(bytes, kept.from(), kept.to()))));
        return replace(list, Tokens.bytes(token.toString()));
    }

    private byte[] replace(Field field, byte[] replacement) {
        return Formats.splice(bytes, field.from(), field.to(), replacement);
    }
}
