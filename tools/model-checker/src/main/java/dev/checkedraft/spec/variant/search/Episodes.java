package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import tlc2.value.impl.Value;

/**
 * Chooses the episodes of a walk. In an episode, one server acts and its messages reach only some of the other servers, as
 * in a network partition. Uniform choices would spend most steps on lost elections, so this class prefers leaders, and
 * candidates that can win.
 */
final class Episodes {
    private final List<Value> servers;
    private final Random random;

    /** The chance that a leader acts, if there is one. */
    private final double leaderRate;

    private boolean isFirst = true;

    Episodes(List<Value> servers, Random random) {
        this.servers = new ArrayList<>(servers);
        this.random = random;
        leaderRate = Draws.oneOf(random, 0.4, 0.7, 0.95);
    }

    /** The servers of the next episode, beginning with the one that acts. */
    List<Value> next(Run run) {
        // A variant may have other election rules, so some episodes ignore the paper's.
        boolean usesPaperRules = random.nextInt(3) > 0;
        Outline.Server actor = chooseActor(run, usesPaperRules);
        Collections.shuffle(others(), random);
        int majority = servers.size() / 2 + 1;
        int anySize = 1 + random.nextInt(servers.size());
        if (actor.leads()) {
            return first((int) Draws.oneOf(random, majority, majority, 2, Math.max(2, anySize)));
        }
        if (random.nextBoolean()) {
            moveToFront(others(), run.outline(), voter -> voter.term() <= actor.term());
        }
        if (usesPaperRules || random.nextBoolean()) {
            moveToFront(others(), run.outline(), actor::isAsUpToDateAs);
        }
        return first(
                usesPaperRules ? majority : (int) Draws.oneOf(random, majority, Math.max(1, majority - 1), anySize));
    }

    /** The servers of an episode that tests a restarted server, beginning with its rival: a future candidate, or a leader. */
    List<Value> rivalry(Run run, Value restarted) {
        Outline outline = run.outline();
        Outline.Server voter = outline.server(restarted);
        Collections.shuffle(servers, random);
        moveToFront(servers, outline, server -> server.term() < voter.term());
        if (random.nextBoolean()) {
            moveToFront(servers, outline, Outline.Server::isBehind);
        }
        boolean prefersLeader = random.nextInt(3) == 0;
        moveToFront(servers, outline, server -> server.leads() == prefersLeader);
        servers.removeIf(server -> Values.hasSame(List.of(restarted), server));
        servers.add(Math.min(1, servers.size()), restarted);
        return first(servers.size() / 2 + 1);
    }

    /** Chooses the server that acts, and moves it to the front of {@link #servers}. */
    private Outline.Server chooseActor(Run run, boolean usesPaperRules) {
        Outline outline = run.outline();
        Collections.shuffle(servers, random);
        if (isFirst && random.nextInt(3) == 0) {
            // An archived run ends with a rare change, so let the server that changed act next.
            servers.sort(Comparator.comparing(
                    name -> outline.server(name).equals(run.outlineBefore().server(name))));
        } else if (outline.hasLeader() && random.nextDouble() < leaderRate) {
            moveToFront(servers, outline, Outline.Server::leads);
        } else {
            if (random.nextBoolean()) {
                moveToFront(servers, outline, Outline.Server::isBehind);
            }
            if (usesPaperRules) {
                moveToFront(servers, outline, server -> !server.leads() && outline.canWin(server));
            }
        }
        isFirst = false;
        return outline.server(servers.get(0));
    }

    private List<Value> others() {
        return servers.subList(1, servers.size());
    }

    private List<Value> first(int count) {
        return servers.stream().limit(count).toList();
    }

    private static void moveToFront(List<Value> names, Outline outline, Predicate<Outline.Server> isPreferred) {
        names.sort(Comparator.comparing(name -> !isPreferred.test(outline.server(name))));
    }
}
