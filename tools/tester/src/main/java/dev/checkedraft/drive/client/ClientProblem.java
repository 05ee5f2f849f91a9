package dev.checkedraft.drive.client;

/**
 * Something false that a server has told a client.
 *
 * @param name the name of the finding
 * @param request the ID of the client's proposal or read
 * @param text one line that begins with a server's name
 */
public record ClientProblem(String name, String request, Claim claim, String text) {
    /** What a server can tell a client. */
    public enum Claim {
        COMMITTED,
        REJECTED,
        READ_RESULT
    }
}
