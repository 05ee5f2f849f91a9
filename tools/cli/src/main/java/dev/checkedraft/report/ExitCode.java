package dev.checkedraft.report;

import dev.checkedraft.safety.rules.Acceptance;
import java.util.Comparator;
import java.util.List;

/** The exit codes of all commands, as documented in COMMANDS.md. */
public final class ExitCode {
    /** Everything that was checked holds. */
    public static final int OK = 0;

    /** Something that was checked does not hold. */
    public static final int FAILED = 1;

    /** The command line or the input is invalid. */
    public static final int USAGE = 2;

    /** A limit was reached before there was a verdict. */
    public static final int UNDECIDED = 3;

    /** An internal or environment error, such as unwritable output. It says nothing about what was checked. */
    public static final int FAULT = 70;

    /** Invalid input takes precedence over a failure, and a failure over a missing verdict. */
    static final Comparator<Integer> BY_WEIGHT =
            Comparator.comparingInt(List.of(OK, UNDECIDED, FAILED, USAGE)::indexOf);

    private ExitCode() {}

    public static int of(Acceptance.Outcome outcome) {
        return switch (outcome) {
            case PASSED -> OK;
            case UNDECIDED -> UNDECIDED;
            case FAILED -> FAILED;
        };
    }

    /** Combines two exit codes other than {@link #FAULT}: USAGE beats FAILED, which beats UNDECIDED, then OK. */
    public static int worse(int a, int b) {
        return BY_WEIGHT.compare(a, b) < 0 ? b : a;
    }
}
