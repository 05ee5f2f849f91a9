package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The manifest of all models, in order.
 *
 * @param all the models that can be checked by name
 * @param soundness comparisons that show that the reductions used by models lose nothing
 */
public record Models(@JsonProperty("models") List<Model> all, List<Soundness> soundness) {

    public Models {
        all = List.copyOf(all);
        soundness = List.copyOf(soundness);
    }

    /**
     * A check that a model's state-space reductions hide no state, by comparing two models with the same bounds. Both
     * print the servers' variables in each state reached, after the word "servers", and must print the same set.
     *
     * @param about the bounds, and what is compared
     * @param build whether the comparison is quick enough for the build's tests
     * @param full the model without reductions
     * @param reduced the model with reductions
     * @param servers the number of distinct states of the servers
     */
    public record Soundness(String name, String about, boolean build, Instance full, Instance reduced, long servers) {}

    /** A module and its configuration, as in a {@link Model}. */
    public record Instance(String module, String config, List<String> with) {}

    /**
     * Reads a manifest.
     *
     * @throws IOException if the file cannot be read, is invalid or contains no model; the message is one line with the
     *     location
     */
    public static Models read(Path file) throws IOException {
        Models manifest = JsonFile.read(file, Models.class);
        Set<String> names = new HashSet<>();
        for (Model model : manifest.all) {
            if (!names.add(model.name())) {
                throw new IOException(file + ": duplicate model name " + model.name());
            }
        }
        if (names.isEmpty()) {
            throw new IOException(file + ": no models");
        }
        for (Model model : manifest.all) {
            if (!model.then().isEmpty() && !names.contains(model.then())) {
                throw new IOException(
                        file + ": the \"then\" field of " + model.name() + " names unknown model " + model.then());
            }
        }
        return manifest;
    }

    public Optional<Model> find(String name) {
        return all.stream().filter(model -> model.name().equals(name)).findFirst();
    }

    /** The model followed by the chain of its {@code then} models. Each is checked only if the previous one holds. */
    public List<Model> from(Model first) {
        List<Model> chain = new ArrayList<>();
        for (Model next = first;
                next != null && !chain.contains(next);
                next = find(next.then()).orElse(null)) {
            chain.add(next);
        }
        return chain;
    }
}
