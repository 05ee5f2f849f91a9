package dev.checkedraft.spec.variant.search;

/**
 * An abstraction of a message and the current state of its receiver. Messages in the same situation tend to have the same
 * effect, so the search tries to deliver a message in each situation.
 *
 * @param kind the message's {@linkplain Envelope#kind kind}
 * @param age compares the receiver's term with the message's
 * @param reach compares the message's highest index with the end of the receiver's log
 * @param role the receiver's role
 * @param isBehind whether the receiver lacks a committed entry
 * @param lead compares the length of the receiver's log with the sender's
 * @param hasConflict whether the receiver's log conflicts with the sender's
 * @param inUse the variables that the receiver has in use, as in {@link Outline.Server}
 */
record Situation(
        int kind, int age, int reach, String role, boolean isBehind, int lead, boolean hasConflict, long inUse) {
    static Situation of(Envelope message, Outline outline) {
        Outline.Server receiver = outline.server(message.to());
        Outline.Server sender = outline.server(message.from());
        return new Situation(
                message.kind(),
                Integer.compare(receiver.term(), message.term()),
                Integer.compare(message.index(), receiver.log().size()),
                receiver.role(),
                receiver.isBehind(),
                Integer.compare(receiver.log().size(), sender.log().size()),
                receiver.conflictsWith(sender),
                receiver.inUse());
    }
}
