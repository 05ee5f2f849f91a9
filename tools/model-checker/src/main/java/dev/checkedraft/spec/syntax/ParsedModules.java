package dev.checkedraft.spec.syntax;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Caches the syntax trees of a folder's modules, since parsing a large proof takes about a second. */
public final class ParsedModules {
    private final Path folder;
    private final Map<String, SpecTree> trees = new HashMap<>();

    public ParsedModules(Path folder) {
        this.folder = folder;
    }

    public SpecTree tree(String module) throws IOException {
        SpecTree tree = trees.get(module);
        if (tree == null) {
            tree = SpecTree.read(folder, module);
            trees.put(module, tree);
        }
        return tree;
    }
}
