package dev.checkedraft.safety.rules;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The severity of a finding, judged by the evidence for it. The worst grade comes first. */
public enum Grade {
    /** A server replaces or skips a committed value, or a read misses an applied one. */
    LOSES_DATA,
    /** A message or a disk breaks one of the rules from which the safety of Raft is proved. */
    UNSAFE,
    /** A server exits, throws an exception, or stops responding. */
    DIES,
    /** The cluster makes no progress after all faults have ended. */
    STALLS,
    /** A step differs from the specification, and nothing worse was found. It may still be a bug. */
    DEVIATES;

    /** For example, {@code loses data}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Whether this grade is the other one, or a worse one. */
    public boolean isAtLeast(Grade other) {
        return compareTo(other) <= 0;
    }

    /**
     * The grade with this label, in which a hyphen may stand for the space.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Grade named(String label) {
        for (Grade grade : values()) {
            if (grade.label().equals(label.replace('-', ' '))) {
                return grade;
            }
        }
        String all = Arrays.stream(values())
                .map(grade -> grade.label().replace(' ', '-'))
                .collect(Collectors.joining(", "));
        throw new IllegalArgumentException("expected one of the grades " + all + ", not \"" + label + "\"");
    }
}
