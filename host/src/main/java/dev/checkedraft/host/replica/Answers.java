package dev.checkedraft.host.replica;

import dev.checkedraft.server.Answer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Routes each {@link Answer} of the server to the callback that was registered for its request. */
final class Answers {
    private final Map<Long, Consumer<Answer>> waiting = new HashMap<>();

    void await(long request, Consumer<Answer> then) {
        waiting.put(request, then);
    }

    void pass(Answer answer) {
        Consumer<Answer> then = waiting.remove(answer.request());
        if (then != null) {
            then.accept(answer);
        }
    }
}
