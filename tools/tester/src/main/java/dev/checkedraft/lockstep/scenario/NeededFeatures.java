package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Determines the features that a test case requires, from its calls, settings, packets and records. */
final class NeededFeatures {
    /** A clock jump of this size or more counts as API misuse ({@code SLIPS}). */
    private static final long BROKEN_CLOCK_STEP = 1L << 58;

    private final Set<Feature> needed = EnumSet.of(Feature.CODEC);
    private List<String> initialVoters = List.of();
    private long clock = 0;
    private @Nullable PacketHistory packets = null;

    private NeededFeatures() {}

    /**
     * The features that a case needs. Any server call counts as needing replication, so ports with only elections get
     * their cases from {@link ElectionScript} instead.
     */
    static Set<Feature> of(TestCase testCase) {
        NeededFeatures features = new NeededFeatures();
        for (int k = 0; k < testCase.size(); k++) {
            features.addInput(testCase, k);
        }
        return features.needed;
    }

    /**
     * The longest prefix that needs only these features. Replication is ignored, because {@link TestCase} already ends
     * a case where a port would need it.
     */
    static TestCase prefixWithin(TestCase testCase, Set<Feature> allowed) {
        NeededFeatures features = new NeededFeatures();
        for (int k = 0; k < testCase.size(); k++) {
            features.addInput(testCase, k);
            features.needed.remove(Feature.REPLICATION);
            if (!allowed.containsAll(features.needed)) {
                return testCase.prefix(k);
            }
        }
        return testCase;
    }

    private void addInput(TestCase testCase, int position) {
        String input = testCase.inputs().get(position);
        if (CodecInputs.isCodecCall(input)) {
            addCodecCall(Line.of(input));
        } else {
            addServerCall(Line.of(input), Line.of(testCase.answers().get(position)));
        }
    }

    private void add(Feature feature) {
        needed.add(feature);
        feature.dependencies().forEach(this::add);
    }

    private void addIf(boolean isNeeded, Feature feature) {
        if (isNeeded) {
            add(feature);
        }
    }

    private void addCodecCall(Line input) {
        addIf(!input.head().equals("packet") && !input.head().equals("record"), Feature.STORAGE);
    }

    private void addServerCall(Line input, Line answer) {
        add(featureFor(input.head()));
        addIf(!answer.isOk() || !addToHistory(input, answer), Feature.SLIPS);
        addIf(input.fields().containsKey("leases") || input.fields().containsKey("clock"), Feature.LEASES);
        addIf(input.fields().containsKey("tailBytes") || input.fields().containsKey("maxKeptBytes"), Feature.SNAPSHOTS);
        if (input.startsServer() || input.head().equals("create")) {
            initialVoters = Tokens.items(input.argument(1));
            addIf(!initialVoters.contains(input.argument(0)), Feature.VOTERS);
            clock = Tokens.number(input.fields().getOrDefault("clock", "0"));
        } else if (input.head().equals("clock")) {
            long step = Tokens.number(input.argument(0)) - clock;
            addIf(step < 0 || step >= BROKEN_CLOCK_STEP, Feature.SLIPS);
            clock += step;
        }
        if (input.head().equals("create") && input.tokens().size() > 2) { // bootstraps from a backup
            add(Feature.SNAPSHOTS);
            add(Feature.VOTERS);
        } else if (input.head().equals("open")) {
            addPacketOrRecord(input.argument(2));
        } else if (input.head().startsWith("receive")) {
            addPacketOrRecord(input.argument(0));
        }
        answer.items("packets").forEach(this::addPacketOrRecord);
    }

    /** Records a call that the server accepted. Returns false if it reveals a forged packet. */
    private boolean addToHistory(Line input, Line answer) {
        if (input.startsServer()) {
            packets = new PacketHistory(input);
        }
        PacketHistory history = packets;
        return history == null || (history.addInput(input) && history.addSent(answer));
    }

    private static Feature featureFor(String call) {
        return switch (call) {
            case "readIndex" -> Feature.READS;
            case "clock" -> Feature.LEASES;
            case "compact", "offerSnapshot", "receiveSnapshot", "reportSnapshot" -> Feature.SNAPSHOTS;
            case "transferLeadership" -> Feature.TRANSFER;
            case "changeVoters", "setLearners" -> Feature.VOTERS;
            case "rejoin" -> Feature.REJOIN;
            default -> Feature.REPLICATION;
        };
    }

    private void addPacketOrRecord(String token) {
        Field root = Formats.readHex(token);
        switch (root.name()) {
            case "Confirm", "ConfirmResponse" -> add(Feature.READS);
            case "Install", "HasSnapshot", "UseSnapshot" -> add(Feature.SNAPSHOTS);
            case "TimeoutNow" -> add(Feature.TRANSFER);
            case "NamedVote", "NamedVoteResponse", "Rejoin", "Admit" -> add(Feature.REJOIN);
            default -> {}
        }
        root.visit("", this::addField);
    }

    /** Adds the feature that a field of a packet or record requires. For example, a nonzero promise requires leases. */
    private void addField(String path, Field field) {
        boolean isNonzero = !field.token().equals("0");
        switch (field.name()) {
            case "promise", "stamp" -> addIf(isNonzero, Feature.LEASES);
            case "index" -> addIf(isNonzero, Feature.SNAPSHOTS);
            case "released" -> addIf(isNonzero, Feature.TRANSFER);
            case "hasRejoined" -> addIf(isNonzero, Feature.REJOIN);
            // In a packet, "from" is the sender. In a record, it is an index.
            case "from" -> addIf(field.type().equals("name") && !initialVoters.contains(field.token()), Feature.VOTERS);
            case "votedFor" -> addIf(!initialVoters.containsAll(names(field)), Feature.VOTERS);
            case "target" -> addIf(!areInitialVoters(field), Feature.VOTERS);
            case "voters" ->
                addIf(
                        path.startsWith("entries") || !field.parts().stream().allMatch(this::areInitialVoters),
                        Feature.VOTERS);
            default -> {}
        }
    }

    private boolean areInitialVoters(Field set) {
        return Set.copyOf(names(set)).equals(Set.copyOf(initialVoters));
    }

    private static List<String> names(Field list) {
        return list.parts().stream().map(Field::token).toList();
    }
}
