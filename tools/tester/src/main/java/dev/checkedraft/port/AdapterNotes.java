package dev.checkedraft.port;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Notes that an adapter supplies for reports, keyed by the condition under which each is printed. */
public record AdapterNotes(Map<Occasion, String> texts) {
    public static final AdapterNotes NONE = new AdapterNotes(Map.of());

    private static final int MAX_CHARACTERS = 600;

    /** When a note is printed. */
    public enum Occasion {
        /** In every verdict. */
        ALWAYS,
        /** The adapter smoke test fails. The note replaces the advice to check the adapter. */
        BASICS,
        /** A failed run has delivered a message twice. */
        REPEAT,
        /** A failed run has delivered a request after its sender retried it. */
        DELAY,
        /** The cluster has an even number of servers. */
        EVEN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The notes of a Java adapter.
     *
     * @throws IllegalArgumentException if a key is not the name of an occasion
     */
    public static AdapterNotes of(Map<String, String> notes) {
        try {
            return read(JsonFields.of(notes, "notes"));
        } catch (ProtocolException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static AdapterNotes read(JsonFields notes) throws ProtocolException {
        notes.only(Stream.of(Occasion.values()).map(Occasion::label).toList());
        Map<Occasion, String> texts = new EnumMap<>(Occasion.class);
        for (Occasion occasion : Occasion.values()) {
            if (notes.has(occasion.label())) {
                texts.put(occasion, ShortText.of(notes.string(occasion.label()), MAX_CHARACTERS));
            }
        }
        return new AdapterNotes(texts);
    }

    /** The note to print under this condition, as a list of at most one line. */
    public List<String> on(Occasion occasion) {
        String text = texts.get(occasion);
        return text == null ? List.of() : List.of(text);
    }
}
