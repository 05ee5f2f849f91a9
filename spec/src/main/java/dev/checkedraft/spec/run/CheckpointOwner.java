package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A file in a checkpoint that says which model it belongs to. TLC continues any model from any checkpoint, and does not
 * check the states in it again, so it would report that properties hold in states where it has never evaluated them.
 */
final class CheckpointOwner {
    private static final String FILE = "model.txt";

    private CheckpointOwner() {}

    /** Describes a model by its configuration and a checksum of all modules. */
    static String describe(SpecFiles files, ModelConfig config) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(config.text().getBytes(StandardCharsets.UTF_8));
        for (Path folder : files.folders().stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> all = Files.list(folder)) {
                for (Path module :
                        all.filter(CheckpointOwner::isModule).sorted().toList()) {
                    checksum.update(Files.readAllBytes(module));
                }
            }
        }
        return config.name() + " " + Long.toHexString(checksum.getValue());
    }

    private static boolean isModule(Path file) {
        return file.toString().endsWith(".tla") && !file.toString().contains("_TTrace_");
    }

    static void write(Path checkpoint, String model) throws IOException {
        Files.writeString(checkpoint.resolve(FILE), model);
    }

    /** Refuses the checkpoint of another model. Earlier versions did not write the file. */
    static void check(Path checkpoint, String model) throws IOException {
        Path file = checkpoint.resolve(FILE);
        if (Files.exists(file) && !Files.readString(file).equals(model)) {
            throw new IOException(checkpoint
                    + ": the checkpoint belongs to another model, or the spec has changed since: name the model"
                    + " that was stopped, or check without --recover");
        }
    }
}
