package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcEvaluator;
import dev.checkedraft.spec.variant.ExampleConstants;
import dev.checkedraft.spec.variant.PropertiesModule;
import dev.checkedraft.spec.variant.search.Constants.Setting;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import tlc2.tool.impl.ChoosingTool;

/** Draws one setting of the constants. {@link ExampleConstants} creates it in a class loader of its own, for one spec. */
public final class ConstantsFinder implements ExampleConstants.Finder {
    private static final int CLIENT_VALUES = 2;

    private final ChoosingTool tool;

    public ConstantsFinder(Path folder, String module, Path config) {
        tool = TlcEvaluator.load(folder, module, config);
    }

    @Override
    public Map<String, String> find(PropertiesModule properties) {
        LoadedSpec spec = new LoadedSpec(tool, properties);
        Setting setting = RandomSettings.example(spec, Constants.of(spec), new Random(1), CLIENT_VALUES);
        Map<String, String> values = new TreeMap<>();
        setting.shown.forEach((name, value) -> values.put(name, value.toString()));
        return values;
    }
}
