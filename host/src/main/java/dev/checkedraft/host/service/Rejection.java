package dev.checkedraft.host.service;

/** Thrown by {@link StateMachine#apply} if a command shall have no effect. All nodes must throw it alike. */
public final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param why becomes the message of the request's {@link RaftException} */
    public Rejection(String why) {
        super(why, null, false, false);
    }
}
