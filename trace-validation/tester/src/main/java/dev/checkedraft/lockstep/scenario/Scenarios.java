package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.JavaServer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Makes the lives that check one feature, without end. The same seed gives the same lives. */
public final class Scenarios {
    private static final int RIVALRIES_PER_RUN = 6;
    private static final int VARIATIONS_PER_RUN = 40;

    private final Feature focus;
    private final Set<Feature> features;
    private final Dice dice;

    /** @param features those that the lives may need, among them the focus and all that this builds on */
    public Scenarios(Feature focus, Set<Feature> features, long seed) {
        this.focus = focus;
        this.features = features;
        dice = new Dice(seed ^ ((long) focus.label().hashCode() << 32));
    }

    /** The percentage of all inputs that a feature gets. Later ones also test all before them. */
    public static int share(Feature feature) {
        return switch (feature) {
            case CODEC, STORAGE -> 1;
            case READS -> 3;
            case REPLICATION, LEASES -> 6;
            case START -> 5;
            case ELECTIONS -> 8;
            case TRANSFER -> 9;
            case REJOIN -> 11;
            case SNAPSHOTS -> 14;
            case VOTERS, SLIPS -> 18;
        };
    }

    /** The next few lives, mostly from one run of a cluster of Java servers. */
    public List<Life> next() {
        List<Life> lives = switch (focus) {
            case CODEC -> decoding(runWithRareKinds());
            case ELECTIONS -> electing();
            case STORAGE -> storing(runWithRareKinds());
            case SLIPS -> dice.oneIn(2) ? withSlips(run(features, anyFeature())) : variations();
            case START -> starting(run(features, dice.oneOf(Feature.REPLICATION, Feature.SNAPSHOTS, anyFeature())));
            default -> run(features, focus);
        };
        return lives.stream().filter(life -> life.size() > 0 && life.fitsPipe()).toList();
    }

    private Feature anyFeature() {
        return dice.oneOf(Feature.LEASES, Feature.SNAPSHOTS, Feature.TRANSFER, Feature.VOTERS, Feature.REJOIN);
    }

    /** Bytes may have all that a server writes, whatever else the port lacks. */
    private List<Life> runWithRareKinds() {
        return run(EnumSet.range(Feature.CODEC, Feature.REJOIN), dice.oneOf(Feature.SNAPSHOTS, anyFeature()));
    }

    private List<Life> electing() {
        List<Life> lives = new ArrayList<>(changed(run(features, focus), Life::inputs));
        for (int k = 0; k < RIVALRIES_PER_RUN; k++) {
            lives.add(Life.of(Rivals.play(dice), features));
        }
        return lives;
    }

    private List<Life> variations() {
        List<Life> directed = features.stream()
                .flatMap(feature -> DirectedLives.of(feature, features).stream())
                .filter(life -> life.size() > 1)
                .toList();
        return dice.shuffled(directed).stream()
                .limit(VARIATIONS_PER_RUN)
                .map(life -> Variations.of(dice, life.inputs()))
                .toList();
    }

    private List<Life> decoding(List<Life> lives) {
        return List.of(Life.of(Bytes.decoding(dice, lives), features));
    }

    private List<Life> storing(List<Life> lives) {
        return changed(lives, life -> Bytes.storing(dice, life));
    }

    private List<Life> withSlips(List<Life> lives) {
        return changed(lives, life -> Slips.into(dice, life));
    }

    private List<Life> starting(List<Life> lives) {
        return switch (dice.below(8)) {
            case 0 -> decoding(lives);
            case 1 -> storing(lives);
            case 2, 3 -> features.contains(Feature.SLIPS) ? withSlips(lives) : lives;
            default -> lives;
        };
    }

    private List<Life> changed(List<Life> lives, Function<Life, List<String>> inputs) {
        return lives.stream().map(life -> Life.of(inputs.apply(life), features)).toList();
    }

    /** Runs a cluster, and returns a life for each start of a server. */
    private List<Life> run(Set<Feature> allowed, Feature mostFaults) {
        Set<Feature> used = EnumSet.copyOf(allowed);
        if (mostFaults != Feature.LEASES && dice.oneIn(2)) {
            used.remove(Feature.LEASES);
        }
        List<Life> lives = new ArrayList<>();
        ScenarioCluster.runHarshly(dice, used, mostFaults, id -> {
            JavaServer server = JavaServer.reference();
            Life life = Life.empty();
            lives.add(life);
            return input -> life.add(input, server.answer(input));
        });
        return lives;
    }
}
