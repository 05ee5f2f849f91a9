package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Inputs, and the Java server's answers without their comments. Mostly they are those of one server from its start to its
 * crash. Such a life depends on nothing else, so a port can be given it alone.
 */
public record Life(List<String> inputs, List<String> answers) {
    /** Every port must read inputs of this length. Many line readers stop at 64 KiB. */
    public static final int LONGEST_INPUT = 60_000;

    /**
     * Lets the Java server answer the inputs of a scenario. The life ends early only by design: where elections lead to
     * replication that the port lacks, or after a slip has stopped the server.
     *
     * @throws Violation if the Java server throws at an input, although the scenario has no slips
     */
    static Life of(List<String> inputs, Set<Feature> features) {
        return answered(inputs, features, why -> {
            throw new Violation("the Java server fails in a scenario: " + why);
        });
    }

    /** Lets the Java server answer any inputs, up to the first that needs another feature or has no defined answer. */
    public static Life validPrefix(List<String> inputs, Set<Feature> features) {
        return answered(inputs, features, why -> {});
    }

    private static Life answered(List<String> inputs, Set<Feature> features, Consumer<String> onFailure) {
        JavaServer java = JavaServer.reference();
        Life life = empty();
        boolean onlyElects = !features.contains(Feature.REPLICATION);
        for (String input : inputs) {
            if (onlyElects && isAppendOrResponse(input)) {
                break;
            }
            String answer;
            try {
                answer = java.answer(input);
            } catch (BadLineException e) {
                if (java.isRunning() || !features.contains(Feature.SLIPS)) {
                    onFailure.accept(String.valueOf(e.getMessage()));
                }
                break;
            }
            boolean isRefusedByServer = !answer.startsWith(Line.OK) && !Bytes.isCall(input);
            if (isRefusedByServer && !features.contains(Feature.SLIPS)) {
                onFailure.accept(input + " => " + answer);
                break;
            }
            life.add(input, answer);
            if (onlyElects && java.leads()) {
                life.add("role", java.answer("role"));
                break;
            }
        }
        return life;
    }

    private static boolean isAppendOrResponse(String input) {
        return input.startsWith("receive ")
                && Formats.read(Words.bytes(Line.of(input).argument(0))).name().startsWith("Append");
    }

    static Life empty() {
        return new Life(new ArrayList<>(), new ArrayList<>());
    }

    /** Returns the answer. */
    String add(String input, String answer) {
        inputs.add(input);
        // The Java server comments only on exceptions.
        answers.add(answer.startsWith(Line.OK) ? answer : Line.withoutComment(answer));
        return answer;
    }

    boolean fitsPipe() {
        return inputs.stream().allMatch(input -> input.length() <= LONGEST_INPUT);
    }

    /** The prefix in which no input or answer is longer than this. */
    public Life withLinesUpTo(int length) {
        int count = 0;
        while (count < size()
                && inputs.get(count).length() <= length
                && answers.get(count).length() <= length) {
            count++;
        }
        return first(count);
    }

    public int size() {
        return inputs.size();
    }

    /** So many inputs from its beginning. */
    public Life first(int count) {
        return new Life(inputs.subList(0, count), answers.subList(0, count));
    }

    /** The items of a field in all answers, such as all packets that were sent. */
    List<String> all(String key) {
        return answers.stream()
                .flatMap(answer -> Line.of(answer).items(key).stream())
                .toList();
    }
}
