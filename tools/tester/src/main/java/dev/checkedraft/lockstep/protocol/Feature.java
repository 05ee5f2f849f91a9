package dev.checkedraft.lockstep.protocol;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A server feature that a port may implement. Features are checked in this order, and depend only on earlier ones.
 * {@code VOTERS} is membership changes, {@code REJOIN} is recovery from disk loss, and {@code SLIPS} is the handling of API
 * misuse and forged packets.
 */
public enum Feature {
    CODEC,
    ELECTIONS,
    REPLICATION,
    READS,
    LEASES,
    SNAPSHOTS,
    TRANSFER,
    VOTERS,
    REJOIN,
    STORAGE,
    SLIPS;

    /** The name in the protocol and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The features that this one directly depends on. */
    public List<Feature> dependencies() {
        return switch (this) {
            case CODEC -> List.of();
            case ELECTIONS, STORAGE -> List.of(CODEC);
            case REPLICATION -> List.of(ELECTIONS);
            case READS, SNAPSHOTS -> List.of(REPLICATION);
            case LEASES, TRANSFER -> List.of(READS);
            case VOTERS -> List.of(TRANSFER);
            case REJOIN -> List.of(SNAPSHOTS, VOTERS);
            case SLIPS -> List.of(LEASES, REJOIN);
        };
    }

    /** The members of {@code available} that are this feature or come before it. */
    public Set<Feature> withEarlier(Set<Feature> available) {
        Set<Feature> features = EnumSet.range(CODEC, this);
        features.retainAll(available);
        return features;
    }

    /**
     * Reads the features that a port lists.
     *
     * @throws BadLineException if the list is empty, has an unknown feature, or lacks a dependency
     */
    public static Set<Feature> parse(List<String> labels) {
        List<String> known = Stream.of(values()).map(Feature::label).toList();
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (String label : labels) {
            if (!known.contains(label)) {
                throw new BadLineException("features among " + String.join(",", known), label);
            }
            features.add(values()[known.indexOf(label)]);
        }
        List<Feature> needed = new ArrayList<>(List.of(CODEC));
        features.forEach(feature -> needed.addAll(feature.dependencies()));
        for (Feature feature : needed) {
            if (!features.contains(feature)) {
                throw new BadLineException(
                        "the feature " + feature.label() + ", which other listed features depend on",
                        Tokens.list(labels));
            }
        }
        return features;
    }
}
