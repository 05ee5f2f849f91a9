package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.core.Config;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies a {@link ValueMapping} to a test case's inputs. The result usually takes the same path through the server,
 * but need not, because the expected answers are recomputed.
 */
final class CaseRewrite {
    private static final List<String> BYTE_LIMITS =
            List.of("maxPacketBytes", "maxBytesInFlight", "maxWaitingBytes", "maxKeptBytes", "tailBytes");

    /** The size of a typical entry, as the {@link #BYTE_LIMITS} count it. */
    private static final int USUAL_ENTRY_BYTES = 18;

    private static final int MAX_SEEDS = 2_000;

    private final ValueMapping mapping;
    private final Set<Long> timeoutTerms;
    private long clusterId = 0xffffffffL; // until a server starts
    private long clockOrigin = 0;

    private CaseRewrite(ValueMapping mapping, Set<Long> timeoutTerms) {
        this.mapping = mapping;
        this.timeoutTerms = timeoutTerms;
    }

    /**
     * Returns the rewritten inputs.
     *
     * @param timeoutTerms the terms in which the test case depends on the length of the election timeout
     */
    static List<String> apply(List<String> inputs, Set<Long> timeoutTerms, ValueMapping mapping) {
        CaseRewrite rewrite = new CaseRewrite(mapping, timeoutTerms);
        List<String> rewritten = new ArrayList<>();
        for (String text : inputs) {
            Line input = Line.of(text);
            rewrite.rewriteInput(input);
            rewritten.add(input.toString());
            if (input.startsServer() && mapping.uptime > 0) {
                rewritten.add("clock " + rewrite.clockAfter(mapping.uptime));
            }
        }
        return rewritten;
    }

    private void rewriteInput(Line input) {
        if (input.startsServer()) {
            rewriteSettings(input);
        }
        for (int k = 0; k < input.tokens().size(); k++) {
            input.tokens().set(k, mapArgument(input.head(), k, input.argument(k)));
        }
        if (input.startsServer()) {
            clusterId = BytesRewrite.clusterId(
                    input.fields().getOrDefault("clusterName", Tokens.EMPTY), Tokens.items(input.argument(1)));
        }
    }

    /** Rewrites one argument of a call. LOCKSTEP.md lists the arguments of each call. */
    private String mapArgument(String call, int position, String token) {
        return switch (call) {
            case "open" ->
                switch (position) {
                    case 0, 1 -> mapNames(token);
                    case 2 -> mapBytes(token);
                    default -> mapIndex(token);
                };
            case "create", "rejoin", "changeVoters", "setLearners", "transferLeadership" ->
                position == 2 ? token : mapNames(token); // A backup index or a rejoin UUID stays as it is.
            case "packet", "record", "sum", "toTable", "receive", "receiveSnapshot", "reportSnapshot" ->
                position == 0 ? mapBytes(token) : mapNames(token);
            case "compact", "offerSnapshot" -> position == 0 ? mapIndex(token) : mapNames(token);
            case "propose" -> mapping.command(token);
            case "clock" -> clockAfter(mapping.time(Tokens.number(token) - clockOrigin));
            default -> token;
        };
    }

    private String mapNames(String list) {
        return Tokens.list(Tokens.items(list), mapping::name);
    }

    private String mapBytes(String list) {
        return Tokens.list(Tokens.items(list), bytes -> BytesRewrite.apply(bytes, mapping, clusterId));
    }

    private String mapIndex(String token) {
        return Long.toUnsignedString(mapping.indexes.apply(Tokens.number(token)));
    }

    private String clockAfter(long nanos) {
        return Long.toUnsignedString(clockOrigin + mapping.clockOffset + nanos);
    }

    private void rewriteSettings(Line start) {
        Map<String, String> settings = start.fields();
        clockOrigin = Tokens.number(settings.getOrDefault("clock", "0"));
        settings.computeIfPresent(
                "leases",
                (key, times) -> Tokens.parts(times, 2).stream()
                        .map(time -> "" + mapping.timeScale * Tokens.number(time))
                        .collect(Collectors.joining(":")));
        for (String limit : BYTE_LIMITS) {
            settings.computeIfPresent(limit, (key, token) -> "" + withPadding(Tokens.number(token)));
        }
        if (!timeoutTerms.isEmpty()) {
            settings.put("seed", Long.toUnsignedString(seedWithSameTimeouts(start)));
        }
        if (mapping.clockOffset != 0) {
            settings.put("clock", clockAfter(0));
        }
        mapping.defaults.forEach(settings::putIfAbsent);
    }

    /** Scales a small byte limit, so that it admits as many padded commands as it did unpadded ones. */
    private long withPadding(long limit) {
        return limit < (1 << 16) ? limit + (limit / USUAL_ENTRY_BYTES) * mapping.padding : limit;
    }

    /**
     * Finds a seed under which the rewritten case has the same election timeouts, in as many of its terms as possible.
     * A timeout depends on the seed, the server's name and the term, and the mapping changes the last two.
     */
    private long seedWithSameTimeouts(Line start) {
        List<String> range = Tokens.parts(start.fields().getOrDefault("electionTimeout", "10:20"), 2);
        Config before = config(
                Tokens.name(start.argument(0)),
                range,
                Tokens.number(start.fields().getOrDefault("seed", "0")));
        String id = Tokens.name(mapping.name(start.argument(0)));
        long bestSeed = 0;
        long mostPreserved = 0;
        for (long seed = mapping.firstSeed;
                seed - mapping.firstSeed < MAX_SEEDS && mostPreserved < timeoutTerms.size();
                seed++) {
            Config after = config(id, range, seed);
            long preserved = timeoutTerms.stream()
                    .takeWhile(term -> before.electionTimeout(term) == after.electionTimeout(mapping.terms.apply(term)))
                    .count();
            bestSeed = preserved > mostPreserved ? seed : bestSeed;
            mostPreserved = Math.max(preserved, mostPreserved);
        }
        return bestSeed;
    }

    private static Config config(String id, List<String> range, long seed) {
        return new Config(id, List.of(id), Integer.parseInt(range.get(0)), Integer.parseInt(range.get(1)), 1, 1, seed);
    }
}
