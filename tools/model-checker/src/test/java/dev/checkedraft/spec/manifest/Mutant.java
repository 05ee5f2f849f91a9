package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The spec with one thing wrong.
 *
 * @param id what it is called
 * @param title what is wrong, in a line
 * @param edits what makes it wrong
 * @param property the property that must fail; for a control, what must not
 * @param module the model's module, without suffix
 * @param config the model's configuration file; if it checks nothing, then {@code property}
 * @param constants what it has in place of that file's own values
 * @param control whether the change must break nothing that the model checks
 * @param harm where {@code property} is an invariant of the proof, or fails long before: what else must fail
 */
public record Mutant(
        String id,
        String title,
        List<Edit> edits,
        String property,
        String module,
        String config,
        Map<String, String> constants,
        boolean control,
        @JsonSetter(nulls = Nulls.SET) @Nullable Harm harm) {
    public Mutant {
        edits = List.copyOf(edits);
        constants = Map.copyOf(constants);
        if (edits.isEmpty()) {
            throw new IllegalArgumentException("mutant " + id + " has no edit");
        }
    }

    /**
     * The harm that the mutant comes to do, with no other property to stop the run before.
     *
     * @param property the paper's property that must fail
     * @param module the model's module, without suffix
     * @param config the model's configuration file, which checks that property alone
     * @param constants as for the mutant
     * @param build whether the run is one of the short ones
     */
    public record Harm(String property, String module, String config, Map<String, String> constants, boolean build) {
        public Harm {
            constants = Map.copyOf(constants);
        }
    }

    /** In a file, named by its path from the top of the spec, one text in place of another that occurs exactly once. */
    public record Edit(String file, String find, String replace) {}

    /** The same mutant, to be taken to the harm it does. */
    public Optional<Mutant> harmful() {
        return Optional.ofNullable(harm)
                .map(done -> new Mutant(
                        id,
                        title,
                        edits,
                        done.property(),
                        done.module(),
                        done.config(),
                        done.constants(),
                        control,
                        null));
    }

    /**
     * Copies the spec and makes it wrong.
     *
     * @param files the spec as it should be, which stays so
     * @param directory where the copy goes; created if it does not exist
     * @return the copy
     * @throws IOException if a file cannot be read or written, or a text does not occur exactly once
     */
    public SpecFiles apply(SpecFiles files, Path directory) throws IOException {
        SpecFiles copy = copy(files, directory);
        for (String name : edits.stream().map(Edit::file).distinct().toList()) {
            Path file = copy.root().resolve(name);
            if (!Files.isRegularFile(file)) {
                throw new IOException("mutant " + id + ": there is no " + name);
            }
            Files.writeString(file, edited(name, Files.readString(file)));
        }
        return copy;
    }

    /** Copies the spec as it is, with the configuration that this mutant is checked with. */
    public SpecFiles copy(SpecFiles files, Path directory) throws IOException {
        SpecFiles copy = SpecCopy.of(files, directory);
        Path file = copy.find(config);
        String text = Files.readString(file);
        for (Map.Entry<String, String> constant : constants.entrySet()) {
            Pattern line = Pattern.compile("(?m)^( *" + constant.getKey() + " (?:=|<-) ).*$");
            if (!line.matcher(text).find()) {
                throw new IOException("mutant " + id + ": " + config + " has no constant " + constant.getKey());
            }
            text = line.matcher(text).replaceFirst("$1" + Matcher.quoteReplacement(constant.getValue()));
        }
        if (ModelConfig.parse(config, text).allProperties().isEmpty()) {
            text += "INVARIANT " + property + "\n";
        }
        Files.writeString(file, text);
        return copy;
    }

    /**
     * The text of a file of the spec with this mutant's edits of it.
     *
     * @throws IOException if a text to replace does not occur exactly once
     */
    public String edited(String file, String text) throws IOException {
        String edited = text;
        for (Edit edit : edits) {
            if (!edit.file().equals(file)) {
                continue;
            }
            int first = edited.indexOf(edit.find());
            if (edit.find().isEmpty() || first < 0) {
                throw new IOException(
                        "mutant " + id + ": " + file + " does not have the text to replace: " + firstLine(edit.find()));
            }
            if (edited.indexOf(edit.find(), first + 1) >= 0) {
                throw new IOException("mutant " + id + ": " + file + " has the text to replace more than once: "
                        + firstLine(edit.find()));
            }
            edited = edited.substring(0, first)
                    + edit.replace()
                    + edited.substring(first + edit.find().length());
        }
        return edited;
    }

    /** The model to check the mutant with. */
    public Model model() {
        return model(control ? Model.Expectation.ok() : new Model.Expectation(true, property, 0, 0));
    }

    /** The same model for the spec as it should be: nothing may fail. */
    public Model unchanged() {
        return model(Model.Expectation.ok());
    }

    private Model model(Model.Expectation expect) {
        return Model.of(module, config, List.of(), expect);
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("(nothing)");
    }
}
