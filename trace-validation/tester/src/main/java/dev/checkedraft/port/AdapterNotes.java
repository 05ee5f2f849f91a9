package dev.checkedraft.port;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Sentences that an adapter asks a report to print, each on its occasion. */
public record AdapterNotes(Map<Occasion, String> texts) {
    public static final AdapterNotes NONE = new AdapterNotes(Map.of());

    private static final int MOST_CHARACTERS = 600;

    /** When a note is printed. */
    public enum Occasion {
        /** In every verdict. */
        ALWAYS,
        /** The check of the adapter fails. The note takes the place of the advice to check the adapter. */
        BASICS,
        /** A message arrives more often than it was sent. */
        REPEAT,
        /** A request arrives after a timer has made its sender send again. */
        DELAY,
        /** The cluster has an even number of servers. */
        EVEN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static AdapterNotes read(JsonFields notes) throws ProtocolException {
        notes.only(Stream.of(Occasion.values()).map(Occasion::label).toList());
        Map<Occasion, String> texts = new EnumMap<>(Occasion.class);
        for (Occasion occasion : Occasion.values()) {
            if (notes.has(occasion.label())) {
                texts.put(occasion, JsonFields.shorten(notes.string(occasion.label()), MOST_CHARACTERS));
            }
        }
        return new AdapterNotes(texts);
    }

    /** The note for an occasion; empty if there is none. */
    public List<String> on(Occasion occasion) {
        String text = texts.get(occasion);
        return text == null ? List.of() : List.of(text);
    }
}
