package dev.checkedraft.host.table;

import dev.checkedraft.host.service.Table;

/**
 * The host's messages that are replicated state. <b>Never reword them.</b> A session's row stores its last reply or rejection,
 * and nodes compare digests of their rows, so a node with other text would diverge during an upgrade or a replay.
 */
final class StoredTexts {
    static final String NULL_REPLY = "expected text, found null";

    private StoredTexts() {}

    static String invalidRow(String problem) {
        return "cannot keep a row: " + problem;
    }

    static String invalidReply(String problem) {
        return "cannot send the state machine's reply: " + problem;
    }

    static String tooManyChanges(int maxRows, long maxCharacters) {
        return "expected a command that changes at most " + maxRows + " rows and writes at most " + maxCharacters
                + " characters: split it";
    }

    static String loneSurrogate(int position) {
        return "expected text, found half of a surrogate pair at position " + position;
    }

    static String tooLong(int length) {
        return "expected at most " + Table.MAX_LENGTH + " characters, found " + length;
    }

    /** The first reply in a session that was opened by an entry without a request ID, as early releases wrote them. */
    static String sessionOpened(long index) {
        return "200 {\"index\":" + index + ",\"changed\":false}";
    }
}
