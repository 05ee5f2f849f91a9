package dev.checkedraft.server;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** Validates the server, cluster and snapshot names that the application supplies. */
final class Names {
    private Names() {}

    /** Returns the name after checking that it is non-empty and survives a round trip through UTF-8. */
    static String checked(String name) {
        if (name.isEmpty() || hasUnpairedSurrogate(name)) {
            throw new IllegalArgumentException(
                    "expected a name that is not empty and is valid Unicode, found \"" + name + "\"");
        }
        return name;
    }

    private static boolean hasUnpairedSurrogate(String text) {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                return true;
            }
            at += Character.charCount(codePoint);
        }
        return false;
    }

    /**
     * Returns a sorted, unmodifiable copy, so that the server's behavior does not depend on the collection's iteration
     * order.
     */
    static Set<String> sorted(Collection<String> names) {
        names.forEach(Names::checked);
        return Collections.unmodifiableSet(new TreeSet<>(names));
    }

    static Set<String> voters(Collection<String> names) {
        Set<String> voters = sorted(names);
        if (voters.isEmpty() || voters.size() != names.size()) {
            throw new IllegalArgumentException("expected one voter or more, each named once, found " + names);
        }
        return voters;
    }
}
