package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcValueSet;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay.Header;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpDeclNode;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/**
 * The constants of one trace, as its header gives them.
 *
 * @param openValues the constant Value, if it grows with the trace; null if the header or the spec lists its elements
 */
record HeaderConstants(Constants.Setting setting, @Nullable OpDeclNode openValues) {
    /**
     * Makes TLC use a header's constants, and tells {@code values} what the trace's names stand for.
     *
     * @throws NotEvaluated if the spec does not allow these constants
     */
    static HeaderConstants read(Header header, LoadedSpec spec, Constants constants, JsonValues values) {
        OpDeclNode openValues = Stream.of(spec.tool.getRootModule().getConstantDecls())
                .filter(constant -> constant.getName().equals("Value")
                        && !header.constants().containsKey("Value")
                        && !constants.isDetermined(constant))
                .findFirst()
                .orElse(null);
        Constants.Setting setting = constants.fix(
                (name, range) -> name.equals("Value") && openValues != null
                        ? openSet(range, values.clientValues)
                        : constant(name, range, header, values),
                openValues != null);
        if (spec.find("Server").isPresent()) {
            values.readServers(Draws.setOf(List.of(Draws.setOf(setting.servers))), false);
        }
        if (setting.servers.size() != values.servers.size()
                || !setting.servers.stream().allMatch(values::isServer)) {
            throw new NotEvaluated("Server is not the set of the header's servers: declare it as a CONSTANT");
        }
        setting.valueOf("Nil").ifPresent(nil -> values.alias(JsonValues.NULL, nil));
        setting.valueOf("NoOp").ifPresent(noOp -> values.alias("", noOp));
        if (openValues != null) {
            values.clientValues.open(new TlcValueSet(spec.tool, openValues, constants.assumptions));
        }
        return new HeaderConstants(setting, openValues);
    }

    private static Value openSet(@Nullable Value range, ClientValues clientValues) {
        if (range instanceof SubsetValue subsets) {
            clientValues.restrictTo(subsets.set);
        }
        return clientValues.asSet();
    }

    /** Converts the header's value for a constant to an element of its range; null if the header has no value for it. */
    private static @Nullable Value constant(String name, @Nullable Value range, Header header, JsonValues values) {
        Object json = header.constants().get(name);
        if (name.equals("Server")) {
            return values.readServers(range, json != null);
        } else if (json == null) {
            return null;
        }
        Value set = range;
        if (range == null && name.equals("Value")) {
            set = new SubsetValue(values.clientValues.asSet());
        } else if (range == null && json instanceof String text && !values.isKnown(text)) {
            set = values.clientValues.asSet();
        }
        Value element = set == null ? null : values.elementOf(set, json);
        Value value = element != null ? element : values.toValue(json);
        values.addLiterals(value);
        return value;
    }
}
