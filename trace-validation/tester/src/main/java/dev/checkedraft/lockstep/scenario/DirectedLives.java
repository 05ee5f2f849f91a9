package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Short stored lives, in each of which one condition or statement of the server decides an answer. Random clusters seldom
 * deliver a stale packet just when a guard must reject it. Most of these lives were recorded from the server's own tests.
 */
public final class DirectedLives {
    /** It has one input on each line, and a blank line between lives. */
    public static final String RESOURCE = "directed-lives.txt";

    private record Directed(Life life, Set<Feature> needed) {
        Directed(Life life) {
            this(life, NeededFeatures.of(life));
        }

        static Directed of(List<String> inputs) {
            return new Directed(Life.validPrefix(inputs, EnumSet.allOf(Feature.class)));
        }

        boolean needsSlips() {
            return needed.contains(Feature.SLIPS);
        }

        Stream<Directed> withoutSlips() {
            Directed repaired = needsSlips() && life.size() > 1 ? new Directed(LifeRepair.of(life.inputs())) : this;
            return repaired.needsSlips() ? Stream.empty() : Stream.of(repaired);
        }
    }

    private static final List<Directed> STORED =
            read(RESOURCE).map(Directed::of).toList();

    /** Cases that no mutant selects. */
    private static final List<Directed> WRITTEN = Stream.concat(read("written-lives.txt"), InvalidCalls.all().stream())
            .map(Directed::of)
            .toList();

    private static final List<Directed> REPAIRED = STORED.stream()
            .filter(Directed::needsSlips)
            .flatMap(Directed::withoutSlips)
            .toList();

    private DirectedLives() {}

    /** The lives that need this feature, no later one, and none that the port lacks. */
    public static List<Life> of(Feature feature, Set<Feature> features) {
        return select(Stream.of(STORED, REPAIRED, WRITTEN).flatMap(List::stream), feature, features);
    }

    /** Like {@link #of}, but only the lives of {@link #RESOURCE}, without the copies that {@link LifeRepair} makes. */
    public static List<Life> stored(Feature feature, Set<Feature> features) {
        return select(STORED.stream(), feature, features);
    }

    /** What a port without slips gets of a life: the life itself, a repaired copy, or nothing. */
    public static Stream<Life> withoutSlips(Life life) {
        return new Directed(life).withoutSlips().map(Directed::life);
    }

    private static List<Life> select(Stream<Directed> lives, Feature feature, Set<Feature> features) {
        return lives.filter(each -> features.containsAll(each.needed) && Collections.max(each.needed) == feature)
                .map(Directed::life)
                .toList();
    }

    /** Splits the text of the resource into the inputs of each life. */
    public static List<List<String>> parse(String text) {
        List<List<String>> lives = new ArrayList<>();
        for (String block : text.split("\r?\n\r?\n", -1)) {
            lives.add(block.lines().filter(line -> !line.startsWith("#")).toList());
        }
        lives.removeIf(List::isEmpty);
        return lives;
    }

    private static Stream<List<String>> read(String resource) {
        try (InputStream in = DirectedLives.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("the jar lacks " + resource + ": build it again");
            }
            return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
