package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Abstracts a test case to coverage features without names or numbers, such as "a leader gets a rejection and then
 * sends a snapshot". Inputs with the same traits probably take the same path through the server.
 */
final class Traits {
    private final Set<String> inputsSinceOutput = new HashSet<>();
    private String role = "";
    private long term = 0;
    private Set<String> lastStatus = Set.of();

    private Traits() {}

    /** For each input, the traits that no earlier input of this test case has. */
    static List<Set<String>> of(TestCase testCase) {
        Traits traits = new Traits();
        JavaServer java = new JavaServer();
        Set<String> seen = new HashSet<>();
        List<Set<String>> all = new ArrayList<>();
        for (String input : testCase.inputs()) {
            Set<String> next = traits.next(Line.of(input), java.answer(input));
            next.removeIf(trait -> !seen.add(trait));
            all.add(next);
        }
        return all;
    }

    private Set<String> next(Line input, String text) {
        Line answer = Line.of(text);
        String cause = role + " " + input.head() + input.tokens().size() + " " + argument(input);
        if (!answer.isOk()) {
            // The start of the error message identifies the failed check.
            String check =
                    text.replaceAll("\\b(\\w|\\w*\\d\\w*)\\b|[^a-zA-Z ]", "").replaceAll("(.{0,110}).*", "$1");
            return new HashSet<>(List.of(input.head() + check, cause + answer.head()));
        }
        Set<String> traits = new HashSet<>(List.of(cause + answer.tokens()));
        if (input.head().equals("takeOutput")) {
            addPairs(inputsSinceOutput, effects(answer), traits);
            inputsSinceOutput.clear();
        } else if (answer.fields().containsKey("role")) {
            Set<String> status = status(answer);
            addPairs(lastStatus, status, traits);
            lastStatus = status;
            role = answer.field("role");
            term = Tokens.number(answer.field("term"));
        } else if (!input.head().equals("clock")) {
            inputsSinceOutput.add(cause);
        }
        return traits;
    }

    /** A trait that is new by itself counts several times as much as a new pair. */
    private static void addPairs(Set<String> causes, Set<String> effects, Set<String> traits) {
        for (String effect : effects) {
            for (int weight = 0; weight < 8; weight++) {
                traits.add(effect + weight);
            }
            causes.forEach(cause -> traits.add(cause + " > " + effect));
        }
    }

    private String argument(Line input) {
        if (input.head().matches("receive.*|packet|record|toTable")) {
            return shape(input.argument(0));
        } else if (input.head().equals("open")) {
            return shape(input.argument(2)) + input.argument(3).equals("0");
        }
        return input.head().matches("sum|start")
                ? "" + Tokens.items(input.argument(input.tokens().size() / 2)).size()
                : "";
    }

    /** The kind of a packet or record, its flags, which of its lists are empty, and whether its term is the server's. */
    private String shape(String token) {
        Field whole = Formats.read(Tokens.bytes(token));
        Set<String> shape = new TreeSet<>();
        whole.visit("", (path, field) -> {
            String name = path.replaceAll("\\[\\d+]", "");
            if (field.type().equals("flag") || field.name().equals("kind")) {
                shape.add(name + field.token());
            } else if (field.type().matches("voters|entries|optional.*")) {
                shape.add(name + Math.min(2, field.parts().size()));
            } else if (path.matches("promise|barrier")) {
                shape.add(name + field.token().equals("0"));
            } else if (path.equals("term") && !role.isEmpty()) {
                shape.add(name + Integer.signum(Long.compare(Tokens.number(field.token()), term)));
            }
        });
        return whole.name() + shape;
    }

    private Set<String> effects(Line output) {
        Set<String> effects = new HashSet<>(output.tokens());
        effects.addAll(output.fields().keySet());
        effects.removeAll(Set.of("applied", "packets", "answers", "hasOutput"));
        output.items("packets").forEach(packet -> effects.add(shape(packet)));
        for (String answer : output.items("answers")) {
            List<String> parts = Tokens.parts(answer, 4);
            effects.add(parts.get(1)
                    + parts.get(2).replaceAll("\\d", "")
                    + parts.get(3).equals(Tokens.NONE));
        }
        return effects;
    }

    private static Set<String> status(Line status) {
        Set<String> traits = new HashSet<>(status.tokens());
        traits.addAll(status.fields().keySet());
        traits.retainAll(Set.of("nextVoters", "awaited", "hasLease", "successor"));
        traits.add(status.field("role") + status.fields().containsKey("leader"));
        status.items("followers")
                .forEach(follower -> traits.add(Tokens.parts(follower, 2).get(1)));
        return traits;
    }
}
