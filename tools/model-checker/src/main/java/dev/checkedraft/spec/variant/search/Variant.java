package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcBounds;
import dev.checkedraft.spec.variant.VariantText;
import java.util.List;
import java.util.Random;

/** What {@link Walks} and {@link BoundedCheck} search: a spec, its properties and constants, and the findings so far. */
record Variant(
        LoadedSpec spec,
        VariantText text,
        List<Property> properties,
        Constants constants,
        RandomSettings settings,
        Stepper stepper,
        Findings findings) {
    /** @param clientValues the size of Value, unless an assumption gives it */
    static Variant of(LoadedSpec spec, VariantText text, Random random, int clientValues) {
        Theorems theorems = Theorems.of(spec, text);
        theorems.boundQuantifiers();
        Constants constants = Constants.of(spec);
        RandomSettings settings = RandomSettings.choose(spec, constants, random, clientValues);
        Stepper stepper = new Stepper(spec, text, random);
        Findings findings = new Findings(theorems.properties);
        findings.unchecked.putAll(theorems.unchecked);
        findings.unchecked.putAll(stepper.unchecked());
        spec.tool.recordEvaluations();
        return new Variant(spec, text, theorems.properties, constants, settings, stepper, findings);
    }

    /** Whether {@link Theorems#boundQuantifiers} has replaced Nat in a property. */
    boolean isBounded(Property property) {
        return TlcBounds.isBounded(property.formula, spec.require("Numbers_"));
    }
}
