package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.Violation;
import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A self-contained input sequence, with the Java server's answers as the expected output. It usually covers one server
 * from a start to the next crash.
 */
public record TestCase(List<String> inputs, List<String> answers) {
    /** Every port must read inputs of this length. Many line readers stop at 64 KiB. */
    public static final int MAX_INPUT_LENGTH = 60_000;

    /**
     * Runs generated inputs on the Java server. The case ends early only where it would need replication that the port
     * lacks, or after deliberate API misuse has stopped the server.
     *
     * @throws Violation if the Java server rejects an input and the features exclude {@code SLIPS} (API misuse)
     */
    static TestCase fromInputs(List<String> inputs, Set<Feature> features) {
        return runReference(inputs, features, reason -> {
            throw new Violation("the Java server fails in a scenario: " + reason);
        });
    }

    /** Runs arbitrary inputs on the Java server, until one needs another feature or has no defined answer. */
    public static TestCase validPrefix(List<String> inputs, Set<Feature> features) {
        return runReference(inputs, features, reason -> {});
    }

    private static TestCase runReference(List<String> inputs, Set<Feature> features, Consumer<String> onFailure) {
        JavaServer reference = JavaServer.reference();
        TestCase testCase = empty();
        boolean electionsOnly = !features.contains(Feature.REPLICATION);
        for (String input : inputs) {
            if (electionsOnly && isAppendOrResponse(input)) {
                break;
            }
            String answer;
            try {
                answer = reference.answer(input);
            } catch (BadLineException e) {
                if (reference.isRunning() || !features.contains(Feature.SLIPS)) {
                    onFailure.accept(String.valueOf(e.getMessage()));
                }
                break;
            }
            boolean isRejected = !answer.startsWith(Line.OK) && !CodecInputs.isCodecCall(input);
            if (isRejected && !features.contains(Feature.SLIPS)) {
                onFailure.accept(input + " => " + answer);
                break;
            }
            testCase.add(input, answer);
            if (electionsOnly && reference.leads()) {
                testCase.add("role", reference.answer("role"));
                break;
            }
        }
        return testCase;
    }

    private static boolean isAppendOrResponse(String input) {
        return input.startsWith("receive ")
                && Formats.readHex(Line.of(input).argument(0)).name().startsWith("Append");
    }

    static TestCase empty() {
        return new TestCase(new ArrayList<>(), new ArrayList<>());
    }

    /** Appends an input and its answer, and returns the answer. */
    String add(String input, String answer) {
        inputs.add(input);
        // The Java server adds a comment only to answers that are not ok.
        answers.add(answer.startsWith(Line.OK) ? answer : Line.withoutComment(answer));
        return answer;
    }

    boolean fitsLineLimit() {
        return inputs.stream().allMatch(input -> input.length() <= MAX_INPUT_LENGTH);
    }

    /** The longest prefix in which no input or answer exceeds this length. */
    public TestCase withLinesUpTo(int length) {
        int count = 0;
        while (count < size()
                && inputs.get(count).length() <= length
                && answers.get(count).length() <= length) {
            count++;
        }
        return prefix(count);
    }

    public int size() {
        return inputs.size();
    }

    public TestCase prefix(int count) {
        return new TestCase(inputs.subList(0, count), answers.subList(0, count));
    }

    /** The items of a field in all answers, such as all packets that were sent. */
    List<String> collect(String key) {
        return answers.stream()
                .flatMap(answer -> Line.of(answer).items(key).stream())
                .toList();
    }
}
