package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Extends a walk with random moves. It plays the scripts of ClusterWalk.tla, which are sequences of moves such as an
 * election, and perturbs them. As in swarm testing, each walk has its own subset of the scripts and its own rate of noise.
 */
final class RandomMoves {
    private static final TlaValue ELECT = new TlaValue.Str("elect");

    private final Walk walk;
    private final Random random;
    private final List<TlaValue> servers;
    private final List<TlaValue> scripts = new ArrayList<>(List.of(ELECT));
    private final List<TlaValue> skippedWaits;
    private final List<String> insertedActions;
    private final List<String> suspects;
    private final double noise;

    /** The rest of each script that was interrupted. */
    private final List<List<TlaValue>> delayed = new ArrayList<>();

    /** @param suspects actions to try more often, at any time and with any arguments */
    RandomMoves(Walk walk, List<String> actions, List<String> suspects, Random random) {
        this.walk = walk;
        this.random = random;
        this.suspects = random.nextInt(3) == 0 ? List.of() : suspects;
        servers = new ArrayList<>(walk.start.servers());
        for (TlaValue script : WalkModel.elements(walk.last().value("WalkScripts"))) {
            scripts.addAll(Collections.nCopies(random.nextInt(5) < 3 ? 0 : 1 + random.nextInt(3), script));
        }
        skippedWaits = new ArrayList<>(WalkModel.elements(walk.last().value("WalkWaits")));
        skippedWaits.removeIf(wait -> random.nextInt(4) > 0);
        insertedActions = new ArrayList<>(actions);
        insertedActions.removeIf(action -> random.nextInt(3) > 0);
        noise = 0.3 * random.nextDouble() * random.nextDouble();
    }

    /** Elects the first server, and plays a script exactly as it is written. */
    static void playExactly(Walk walk, TlaValue script) {
        for (TlaValue name : List.of(ELECT, script)) {
            TlaValue order = new TlaValue.Tuple(walk.start.servers());
            WalkModel.elements(walk.last().value("WalkScript", name, order)).forEach(move -> walk.take(Move.of(move)));
        }
    }

    /** Plays all or part of one script; returns the number of its moves. */
    int playScript() {
        Collections.shuffle(servers, random);
        TlaValue name = walk.steps.isEmpty() ? ELECT : scripts.get(random.nextInt(scripts.size()));
        if (walk.steps.isEmpty() && random.nextBoolean()) {
            servers.forEach(server -> walk.take(new Move("Crash open", server, server, 0)));
        }
        List<TlaValue> script = random.nextInt(8) < delayed.size()
                ? delayed.remove(random.nextInt(delayed.size()))
                : WalkModel.elements(walk.last().value("WalkScript", name, new TlaValue.Tuple(servers)));
        if (!script.isEmpty() && random.nextDouble() < 3 * noise) {
            int cut = random.nextInt(3) == 0 ? script.size() - 1 : random.nextInt(script.size());
            delayed.add(script.subList(cut, script.size()));
            script = script.subList(0, cut);
        }
        script.forEach(move -> play(Move.of(move)));
        return script.size();
    }

    private void play(Move move) {
        String name = move.name();
        if (!skippedWaits.contains(new TlaValue.Str(name)) || random.nextInt(3) == 0) {
            // A write has no default value, so its seed selects one.
            double rate = suspects.contains(name) || name.equals("InvokeWrite") ? 0.3 : noise / 2;
            walk.take(new Move(name, move.server(), move.peer(), random.nextDouble() < rate ? random.nextInt() : 0));
        }
        while (random.nextDouble() < 2 * noise) {
            insert(insertedActions);
        }
        if (random.nextDouble() < 4 * noise) {
            insert(suspects);
        }
    }

    /** Tries one of these actions, for random servers. */
    void insert(List<String> actions) {
        if (!actions.isEmpty()) {
            Collections.shuffle(servers, random);
            String action = actions.get(random.nextInt(actions.size()));
            int seed = random.nextBoolean() ? random.nextInt() : 0;
            walk.take(new Move(action, servers.get(0), servers.getLast(), seed));
        }
    }
}
