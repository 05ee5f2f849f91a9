package dev.checkedraft.text;

import java.util.Locale;

/** Formats counts with the noun in singular or plural: {@code 1 entry}, {@code 2,000 entries}. */
public final class Plurals {
    private Plurals() {}

    /**
     * Formats a count.
     *
     * @param things what is counted, such as {@code leaders elected}; the first word that ends in s is the noun
     */
    public static String of(long count, String things) {
        return String.format(Locale.ROOT, "%,d %s", count, things(count, things));
    }

    /** Returns the phrase {@code things}, with its noun in the singular if the count is 1. */
    public static String things(long count, String things) {
        if (count != 1) {
            return things;
        }
        int plural = things.indexOf("s ");
        int end = plural < 0 ? things.length() : plural + 1;
        return singular(things.substring(0, end)) + things.substring(end);
    }

    /** Says how often something occurred, and where first: {@code 1 time, at line 7}, {@code 3 times, first at line 7}. */
    public static String occurrences(long count, String first) {
        return (count == 1 ? "1 time, at " : count + " times, first at ") + first;
    }

    private static String singular(String noun) {
        if (noun.endsWith("ies")) {
            return noun.substring(0, noun.length() - 3) + "y";
        }
        boolean endsInEs = noun.endsWith("shes") || noun.endsWith("ches");
        return noun.substring(0, noun.length() - (endsInEs ? 2 : 1));
    }
}
