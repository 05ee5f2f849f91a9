package dev.checkedraft.report;

import java.io.IOException;

/** Thrown if output cannot be written for a reason other than a usage error, such as a full disk. */
public final class OutputException extends IOException {
    private static final long serialVersionUID = 1L;

    OutputException(String what, Throwable cause) {
        super(what + " cannot be written: " + cause.getMessage(), cause);
    }
}
