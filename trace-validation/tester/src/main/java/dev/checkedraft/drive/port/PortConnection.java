package dev.checkedraft.drive.port;

import dev.checkedraft.drive.DrivenProcess;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.NodeNames;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.ProtocolException;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The protocol session with one process of a port. It can span several runs. */
final class PortConnection {
    final DrivenProcess process;

    /** The last answer to {@code start}, which says what the process supports; null if it has never started. */
    private @Nullable Answer started = null;

    private boolean isReusable = false;
    /** Whether the process echoes each input's sequence number. */
    private boolean isNumbered = false;
    /** The number of inputs sent, and the answer to the last one. */
    private long inputs = 0;

    private String lastAnswer = "";

    PortConnection(DrivenProcess process) {
        this.process = process;
    }

    /** Launches a process if there is none, if the current one is not reusable, or if {@code fresh} is set. */
    void ensureProcess(boolean fresh) {
        isNumbered &= !process.ensureProcess(fresh || !isReusable);
    }

    void started(Answer answer) {
        started = answer;
        isReusable = answer.reuse();
        isNumbered = answer.numbered();
    }

    /** The node's protocol version; 0 if it has never started. */
    int protocol() {
        return started == null ? 0 : started.protocol();
    }

    /** Whether it must accept proposals while it leads. Version 1 does not require that. */
    boolean mustAcceptProposals() {
        Answer answer = started;
        return answer != null && answer.protocol() >= 2 && !answer.refuses();
    }

    /** Sends an input, and parses the answer. */
    Answer ask(String input, NodeNames names, List<String> servers) {
        inputs++;
        lastAnswer = process.ask(
                names.inputForPort(isNumbered ? "{\"number\":" + inputs + "," + input.substring(1) : input));
        try {
            try {
                return Answer.read(names.answerFromPort(lastAnswer), isNumbered ? inputs : 0, servers);
            } catch (ProtocolException e) {
                PortCapabilities.detect(lastAnswer);
                throw e;
            }
        } catch (ProtocolException e) {
            throw RunAborted.malformed(input, e, lastAnswer);
        }
    }

    /**
     * Checks whether a failure was really caused by unsolicited output that was mistaken for an answer. All later
     * answers are then off by one, so an extra line remains after stdin is closed.
     *
     * @param kind the kind of failure in the last answer; null if there is none yet
     * @return the failure to report; null if there is no unsolicited output
     */
    @Nullable
    RunAborted unsolicitedLine(Failure.@Nullable Kind kind) throws InterruptedException {
        boolean isMalformed = kind == Failure.Kind.MALFORMED;
        if (isNumbered && kind != null && !isMalformed) {
            return null;
        }
        isReusable = false;
        String more = process.closeInput();
        if (more == null) {
            return null;
        }
        String line = isMalformed || kind == null
                ? ": " + JsonFields.shorten(isMalformed ? lastAnswer : more)
                : ", now or earlier; the last two lines were " + JsonFields.shorten(lastAnswer) + " and "
                        + JsonFields.shorten(more);
        return new RunAborted(Failure.Kind.UNASKED, "wrote an unsolicited output line" + line);
    }
}
