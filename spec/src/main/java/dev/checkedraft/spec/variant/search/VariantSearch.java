package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcEvaluator;
import dev.checkedraft.spec.variant.PropertiesModule;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantText;
import dev.checkedraft.spec.variant.VariantVerdict;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import tlc2.tool.impl.FastTool;

/** The entry point of this package. */
public final class VariantSearch implements VariantCheck.Search {
    private final FastTool tool;

    public VariantSearch(Path folder, String module, Path config) {
        tool = TlcEvaluator.load(folder, module, config);
    }

    @Override
    public VariantVerdict run(
            PropertiesModule properties, VariantText text, long seed, int steps, IntConsumer progress) {
        Walks walks = new Walks(new LoadedSpec(tool, properties), text, seed);
        walks.search(steps, progress);
        return new Report(walks).verdict();
    }
}
