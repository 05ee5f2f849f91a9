package dev.checkedraft.cli;

/** Thrown by a command for invalid arguments. The error message then refers to the command's {@code --help}. */
final class WrongUsage extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    WrongUsage(String message) {
        super(message);
    }

    WrongUsage(IllegalArgumentException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }
}
