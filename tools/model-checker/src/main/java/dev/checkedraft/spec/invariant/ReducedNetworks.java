package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The simplified networks that models use instead of Raft's to save states, as listed in {@code models/networks.json}. In a
 * reduced network, {@code messages} does not hold the messages that were sent. A property that reads it can therefore pass
 * although it is false for Raft, so only properties written for that network may read it.
 *
 * @param networks the networks, by the name of the operator that replaces {@code Send}
 */
public record ReducedNetworks(Map<String, Network> networks) {
    private static final String FILE = "models/networks.json";
    private static final String SEND = "Send";

    /**
     * A reduced network.
     *
     * @param holds what {@code messages} holds instead
     * @param readers the properties that were written for it
     */
    public record Network(String holds, Set<String> readers) {}

    /**
     * Rejects a model that checks a property of {@code messages} on a reduced network for which it was not written.
     *
     * @throws IOException if the model does; the message names the property, and says how to check it
     */
    public static void check(SpecFiles files, Model model) throws IOException {
        Path file = files.root().resolve(FILE);
        ModelConfig config = ModelConfig.of(model, files);
        String send = config.replacement(SEND);
        if (send == null) {
            return;
        }
        Network network = JsonFile.read(file, ReducedNetworks.class).networks.get(send);
        if (network == null) {
            throw new IOException("model " + model.name() + " replaces Send by " + send + ": add that to " + FILE);
        }
        List<String> hidden = new ArrayList<>(config.allProperties());
        hidden.removeAll(network.readers);
        hidden.retainAll(readers(files, model.module(), hidden));
        if (!hidden.isEmpty()) {
            throw new IOException("model " + model.name() + " cannot check " + String.join(", ", hidden)
                    + ", which reads `messages`: there, that variable holds " + network.holds
                    + ". Use `raft invariant`, or the model plain; a property that is written for this network"
                    + " belongs in " + FILE);
        }
    }

    private static List<String> readers(SpecFiles files, String module, List<String> properties) throws IOException {
        Path file = files.find(module + ".tla");
        SpecTree tree;
        try {
            tree = SpecTree.readDespiteWarnings(files.root(), file);
        } catch (IOException e) {
            // TLC has the same parser, and reports the error with its place.
            return List.of();
        }
        return properties.stream()
                .filter(name -> tree.defines(name) && UsedVariables.readsMessages(tree.definition(name)))
                .toList();
    }
}
