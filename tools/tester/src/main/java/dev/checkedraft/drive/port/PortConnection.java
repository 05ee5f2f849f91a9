package dev.checkedraft.drive.port;

import dev.checkedraft.drive.DrivenProcess;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.NodeNames;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.port.ShortText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The protocol session with one process of a port. It can span several runs. */
final class PortConnection {
    final DrivenProcess process;

    /** The last answer to {@code start}, which says what the process supports; null if it has never started. */
    private @Nullable Answer startAnswer = null;

    private boolean isReusable = false;
    /** Whether the process echoes each input's sequence number. */
    private boolean isNumbered = false;

    private long inputCount = 0;

    PortConnection(DrivenProcess process) {
        this.process = process;
    }

    /** Launches a process if there is none, if the current one is not reusable, or if {@code fresh} is set. */
    void ensureProcess(boolean fresh) {
        boolean isNewProcess = process.ensureProcess(fresh || !isReusable);
        isNumbered &= !isNewProcess;
    }

    void onStarted(Answer answer) {
        startAnswer = answer;
        isReusable = answer.reuse();
        isNumbered = answer.numbered();
    }

    /** Whether a leader must accept all proposals: the port has started, and has not declared "refuses". */
    boolean mustAcceptProposals() {
        Answer answer = startAnswer;
        return answer != null && !answer.refuses();
    }

    Answer ask(String kind, Map<String, ?> fields, NodeNames names, List<String> servers) {
        inputCount++;
        Map<String, @Nullable Object> input = new LinkedHashMap<>();
        if (isNumbered) {
            input.put("number", inputCount);
        }
        try {
            try {
                input.put(kind, PortJson.copy(fields));
                Object answer = process.exchange(names.inputForPort(input));
                return names.answerFromPort(answer, isNumbered ? inputCount : 0, servers);
            } catch (ProtocolException e) {
                PortCapabilities.detect(process.lastAnswer()); // throws if this is an adapter's handshake
                throw e;
            }
        } catch (ProtocolException e) {
            throw RunAborted.malformed(PortJson.write(Map.of(kind, fields)), e, process.lastAnswer());
        }
    }

    /**
     * Checks whether a failure was really caused by unsolicited output that was mistaken for an answer. All later
     * answers are then off by one, so this closes stdin, which ends the process, and looks for an extra line.
     *
     * @param kind the kind of failure in the last answer; null if the run has ended without a failure
     * @return the failure to report; null if there is no unsolicited output
     */
    @Nullable
    RunAborted findUnsolicitedLine(Failure.@Nullable Kind kind) throws InterruptedException {
        boolean isMalformed = kind == Failure.Kind.MALFORMED;
        if (isNumbered && kind != null && !isMalformed) {
            return null;
        }
        isReusable = false;
        String extraLine = process.closeInput();
        if (extraLine == null) {
            return null;
        }
        String lastAnswer = process.lastAnswer();
        String suspectLine = isMalformed ? lastAnswer : extraLine;
        String detail = (isMalformed || kind == null)
                ? ": " + ShortText.of(suspectLine)
                : ", now or earlier; the last two lines were " + ShortText.of(lastAnswer) + " and "
                        + ShortText.of(extraLine);
        return new RunAborted(Failure.Kind.UNASKED, "wrote an unsolicited output line" + detail);
    }
}
