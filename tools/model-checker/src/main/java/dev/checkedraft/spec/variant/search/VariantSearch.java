package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcEvaluator;
import dev.checkedraft.spec.variant.PropertiesModule;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantText;
import dev.checkedraft.spec.variant.VariantVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import tlc2.tool.impl.ChoosingTool;

/** The entry point of this package. {@link VariantCheck} creates it in a class loader of its own, for one spec. */
public final class VariantSearch implements VariantCheck.Search {
    private final ChoosingTool tool;
    private final Path folder;

    public VariantSearch(Path folder, String module, Path config) {
        this.folder = folder;
        tool = TlcEvaluator.load(folder, module, config);
    }

    @Override
    public VariantVerdict run(
            PropertiesModule properties, VariantText text, long seed, int steps, IntConsumer progress) {
        Random random = randomOf(seed);
        Variant variant = Variant.of(new LoadedSpec(tool, properties), text, random, 2);
        return new Report(variant, Walks.of(variant, random).search(seed, steps, progress)).verdict();
    }

    @Override
    public VariantVerdict bounded(PropertiesModule properties, VariantText text, Duration limit, IntConsumer progress)
            throws IOException, InterruptedException {
        Variant variant = Variant.of(new LoadedSpec(tool, properties), text, randomOf(1), 1);
        return new Report(variant, new BoundedCheck(variant, folder, limit, progress).search()).verdict();
    }

    @Override
    public Set<String> violatedLemmas(PropertiesModule properties, VariantText text, List<String> lemmas, int steps) {
        Random random = randomOf(1);
        Variant variant = Variant.of(new LoadedSpec(tool, properties), text, random, 2);
        return LemmaFilter.violated(variant, Walks.of(variant, random).sample(steps), lemmas);
    }

    private static Random randomOf(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    @Override
    public VariantReplay replay(PropertiesModule properties, VariantText text) {
        return new NextReplay(new LoadedSpec(tool, properties), text);
    }
}
