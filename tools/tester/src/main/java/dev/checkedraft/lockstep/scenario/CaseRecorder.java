package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;

/** Records a test case by submitting inputs to the Java server. */
final class CaseRecorder {
    /** The Java server that supplies the answers. Calls made directly on it are not recorded. */
    final JavaServer server = JavaServer.reference();

    final TestCase testCase = TestCase.empty();
    private boolean isSaving = false;

    /** Records an input and returns its answer. Once the server has stopped, records nothing and returns "broken". */
    Line submit(String input) {
        boolean hasStopped = testCase.size() > 0 && !server.isRunning();
        Line answer = Line.of(hasStopped ? Line.BROKEN : testCase.add(input, server.answer(input)));
        isSaving = !input.equals("saved") && (isSaving || answer.fields().containsKey("save"));
        return answer;
    }

    /** Whether the server has issued a Save that is not yet reported as durable. */
    boolean isSaving() {
        return isSaving;
    }
}
