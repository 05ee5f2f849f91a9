package dev.checkedraft.drive.client;

/**
 * A client's request to commit a value. Several proposals may have the same value.
 *
 * @param number the position among the proposals of the run, starting at 1
 * @param node the server that the client sent the request to
 */
public record Proposal(int number, int node, String value) {
    /** The name by which an adapter's reply refers to the proposal, such as {@code p7}. */
    public String id() {
        return "p" + number;
    }
}
