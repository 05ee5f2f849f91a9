package dev.checkedraft.spec.variant.search;

/**
 * How a message would find its receiver if it arrived now. Messages in the same situation tend to have the same effect.
 *
 * @param kind as in its envelope
 * @param age compares the receiver's term with the message's
 * @param reach compares its highest index with the end of the receiver's log
 * @param role the receiver's role
 * @param isBehind whether the receiver lacks a committed entry
 * @param lead compares the length of the receiver's log with the sender's
 * @param hasConflict whether these logs conflict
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
