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
    private static final long LIMIT = 1L << 59;

    /** Length-prefixed: empty, a stray byte, an overlong zero, a surrogate, U+FFFD, and two server names. */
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
        Corruption corruption = of(random, token);
        return corruption.fields.isEmpty() ? token : Tokens.hex(corruption.corrupt());
    }

    /** Changes one number slightly or flips one flag, which often yields another valid packet. */
    static String nudge(SeededRandom random, String token) {
        Corruption corruption = of(random, token);
        corruption.fields.removeIf(field -> !isNumber(field) || field.name().equals("cluster"));
        if (corruption.fields.isEmpty()) {
            return token;
        }
        Field field = random.pick(corruption.fields);
        long number = Tokens.number(field.token());
        long other = field.type().equals("flag") ? 1 - number : number + random.oneOf(-2, -1, -1, 1, 1, 2);
        return Tokens.hex(corruption.replace(field, Formats.encoded(Math.max(0, other))));
    }

    private static Corruption of(SeededRandom random, String token) {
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
        int end = bytes.length - Integer.BYTES;
        int at = 1 + random.below(end - 1);
        return switch (random.below(30)) {
            case 0 -> Arrays.copyOf(bytes, random.mostlyLow(bytes.length) + random.below(2));
            case 1 -> flipped(1 + random.below(bytes.length - 1));
            case 2 ->
                Formats.replaced(bytes, 0, 1, new byte[] {random.oneOf((byte) 0, (byte) 2, (byte) 69, (byte) -127)});
            case 3 -> Formats.replaced(bytes, end, end, new byte[1]);
            case 4 -> Formats.replaced(bytes, at, end, new byte[0]);
            case 5, 6 ->
                Formats.replaced(bytes, at, at + 1, new byte[] {(byte) (bytes[at] + random.oneOf(-1, 1, 128))});
            default -> change(random.pick(fields));
        };
    }

    private byte[] flipped(int at) {
        byte[] copy = bytes.clone();
        copy[at] ^= (byte) (1 << random.below(8));
        return copy;
    }

    private byte[] change(Field field) {
        if (isNumber(field)) {
            return changeNumber(field);
        } else if (!field.token().isEmpty()) {
            return replace(field, Tokens.bytes(random.pick(EDGE_CASE_STRINGS)));
        }
        boolean isList = field.parts().isEmpty() || field.parts().get(0).name().isEmpty();
        return isList ? changeList(field) : change(random.pick(field.parts()));
    }

    private byte[] changeNumber(Field field) {
        if (random.oneIn(15)) {
            byte[] overlongVarint = {(byte) (bytes[field.to() - 1] | 0x80), 0};
            return Formats.replaced(bytes, field.to() - 1, field.to(), overlongVarint);
        }
        long number = Tokens.number(field.token());
        long large = random.oneOf((1L << 32) - 1, 1L << 32, LIMIT - 1, LIMIT, -1L);
        return replace(
                field, Formats.encoded(random.oneOf(0L, 1L, number + 1, number + 1, Math.max(0, number - 1), large)));
    }

    /** Removes, duplicates or reorders items. */
    private byte[] changeList(Field list) {
        List<Field> items = new ArrayList<>(list.parts());
        if (items.isEmpty()) {
            return replace(list, Tokens.bytes("010161"));
        }
        Field item = items.remove(random.below(items.size()));
        for (int copies = random.below(3); copies > 0; copies--) {
            items.add(random.below(items.size() + 1), item);
        }
        StringBuilder token = new StringBuilder(Tokens.hex(Formats.encoded(items.size())));
        items.forEach(kept -> token.append(Tokens.hex(Arrays.copyOfRange(bytes, kept.from(), kept.to()))));
        return replace(list, Tokens.bytes(token.toString()));
    }

    private byte[] replace(Field field, byte[] replacement) {
        return Formats.replaced(bytes, field.from(), field.to(), replacement);
    }
}
