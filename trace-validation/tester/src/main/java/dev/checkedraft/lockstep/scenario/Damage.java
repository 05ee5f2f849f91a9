package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Changes a packet or record in one place. Mostly the checksum fits again, so that the change reaches the decoder. */
public final class Damage {
    private static final long LIMIT = 1L << 59;

    /** Each with its length: empty, a stray byte, an overlong zero, a surrogate, U+FFFD, and another server's name. */
    private static final List<String> ODD_TEXTS =
            List.of("00", "01ff", "02c080", "03eda080", "03efbfbd", "0161", "0162");

    private final Dice dice;
    private final byte[] bytes;
    private final List<Field> fields = new ArrayList<>();

    private Damage(Dice dice, byte[] bytes) {
        this.dice = dice;
        this.bytes = bytes;
    }

    /** Takes and returns a word. Only its format never becomes another one that exists. */
    public static String any(Dice dice, String word) {
        Damage damage = of(dice, word);
        return damage.fields.isEmpty() ? word : Words.hex(damage.any());
    }

    /** Changes one number or flag by a little, which often gives another valid packet. */
    static String slight(Dice dice, String word) {
        Damage damage = of(dice, word);
        damage.fields.removeIf(field -> !isNumber(field) || field.name().equals("cluster"));
        if (damage.fields.isEmpty()) {
            return word;
        }
        Field field = dice.among(damage.fields);
        long number = Words.number(field.word());
        long other = field.type().equals("flag") ? 1 - number : number + dice.oneOf(-2, -1, -1, 1, 1, 2);
        return Words.hex(damage.replace(field, Formats.encoded(Math.max(0, other))));
    }

    private static Damage of(Dice dice, String word) {
        Damage damage = new Damage(dice, Words.bytes(word));
        Field whole = Formats.read(damage.bytes);
        if (whole.wordOf(Formats.DAMAGE).isEmpty()) {
            whole.visit("", (path, field) -> damage.fields.add(field));
        }
        return damage;
    }

    private static boolean isNumber(Field field) {
        return field.type().equals("number") || field.type().equals("flag");
    }

    private byte[] any() {
        int end = bytes.length - Integer.BYTES;
        int at = 1 + dice.below(end - 1);
        return switch (dice.below(30)) {
            case 0 -> Arrays.copyOf(bytes, dice.mostlyLow(bytes.length) + dice.below(2));
            case 1 -> flipped(1 + dice.below(bytes.length - 1));
            case 2 ->
                Formats.replaced(bytes, 0, 1, new byte[] {dice.oneOf((byte) 0, (byte) 2, (byte) 69, (byte) -127)});
            case 3 -> Formats.replaced(bytes, end, end, new byte[1]);
            case 4 -> Formats.replaced(bytes, at, end, new byte[0]);
            case 5, 6 -> Formats.replaced(bytes, at, at + 1, new byte[] {(byte) (bytes[at] + dice.oneOf(-1, 1, 128))});
            default -> change(dice.among(fields));
        };
    }

    private byte[] flipped(int at) {
        byte[] copy = bytes.clone();
        copy[at] ^= (byte) (1 << dice.below(8));
        return copy;
    }

    private byte[] change(Field field) {
        if (isNumber(field)) {
            return changeNumber(field);
        } else if (!field.word().isEmpty()) {
            return replace(field, Words.bytes(dice.among(ODD_TEXTS)));
        }
        boolean isList = field.parts().isEmpty() || field.parts().get(0).name().isEmpty();
        return isList ? changeList(field) : change(dice.among(field.parts()));
    }

    private byte[] changeNumber(Field field) {
        if (dice.oneIn(15)) {
            byte[] needlessZero = {(byte) (bytes[field.to() - 1] | 0x80), 0};
            return Formats.replaced(bytes, field.to() - 1, field.to(), needlessZero);
        }
        long number = Words.number(field.word());
        long large = dice.oneOf((1L << 32) - 1, 1L << 32, LIMIT - 1, LIMIT, -1L);
        return replace(
                field, Formats.encoded(dice.oneOf(0L, 1L, number + 1, number + 1, Math.max(0, number - 1), large)));
    }

    /** Removes, repeats or swaps items. */
    private byte[] changeList(Field list) {
        List<Field> items = new ArrayList<>(list.parts());
        if (items.isEmpty()) {
            return replace(list, Words.bytes("010161"));
        }
        Field item = items.remove(dice.below(items.size()));
        for (int copies = dice.below(3); copies > 0; copies--) {
            items.add(dice.below(items.size() + 1), item);
        }
        StringBuilder word = new StringBuilder(Words.hex(Formats.encoded(items.size())));
        items.forEach(kept -> word.append(Words.hex(Arrays.copyOfRange(bytes, kept.from(), kept.to()))));
        return replace(list, Words.bytes(word.toString()));
    }

    private byte[] replace(Field field, byte[] others) {
        return Formats.replaced(bytes, field.from(), field.to(), others);
    }
}
