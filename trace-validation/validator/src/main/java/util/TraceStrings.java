package util;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Interns strings from traces as TLC strings. TLC compares strings by the number that interning assigns, and its own
 * table never frees them; this table frees a string once nothing refers to it. Strings from traces are never compared
 * with names in the spec, so the two tables can assign numbers independently.
 *
 * <p>It is in this package because a {@code UniqueString} cannot be created elsewhere.
 */
public final class TraceStrings {
    /**
     * The number for the next new string. Numbers start far above TLC's own. TLC sorts by the difference of two
     * numbers, which must not overflow.
     */
    private static final AtomicInteger NEXT = new AtomicInteger(1 << 24);

    private static final ConcurrentMap<String, InternedString> TABLE = new ConcurrentHashMap<>();
    private static final ReferenceQueue<UniqueString> UNUSED = new ReferenceQueue<>();

    private static final class InternedString extends WeakReference<UniqueString> {
        private final String text;

        InternedString(String text, UniqueString string) {
            super(string, UNUSED);
            this.text = text;
        }
    }

    private TraceStrings() {}

    /** Returns the string for a nonempty text: the same object as long as it is referenced. */
    public static UniqueString of(String text) {
        for (Object unused = UNUSED.poll(); unused != null; unused = UNUSED.poll()) {
            TABLE.remove(((InternedString) unused).text, unused);
        }
        while (true) {
            InternedString known = TABLE.get(text);
            if (known != null) {
                UniqueString string = known.get();
                if (string != null) {
                    return string;
                }
                TABLE.remove(text, known);
            }
            int number = NEXT.getAndIncrement();
            if (number < 0) {
                throw new IllegalStateException("the traces exceed the limit on distinct strings");
            }
            UniqueString created = new UniqueString(text, number);
            if (TABLE.putIfAbsent(text, new InternedString(text, created)) == null) {
                return created;
            }
        }
    }
}
