package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.Fingerprint;
import dev.checkedraft.spec.substitute.SpecText;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Identifies the model of a {@link Checkpoint} by what TLC reads: its configuration, and the modules that it uses.
 * Comments, layout and other modules do not count.
 *
 * @param text the label for new checkpoints
 * @param earlier the labels that earlier versions gave to the same model. They have a CRC-32 of the configuration,
 *     followed by the bytes of all modules
 */
record CheckpointLabel(String text, Set<String> earlier) {
    static CheckpointLabel of(SpecFiles files, String module, ModelConfig config) throws IOException {
        String modules = fingerprint(files, module);
        Set<String> earlier = new HashSet<>(Set.of(label(config, Long.toHexString(checksum(config, files)))));
        Properties shipped = new Properties();
        shipped.load(new StringReader(Resources.text(CheckpointLabel.class, "earlier-checkpoints.properties")));
        if (modules.equals(shipped.getProperty(module))) {
            for (String folder : shipped.getProperty("spec.folders", "").split(" ", -1)) {
                String[] parts = folder.split("/", -1);
                long checksum = checksum(config, Long.parseLong(parts[0], 16), Integer.parseInt(parts[1]));
                earlier.add(label(config, Long.toHexString(checksum)));
            }
        }
        return new CheckpointLabel(label(config, Fingerprint.hash(List.of(config.text(), modules))), earlier);
    }

    /** Whether a checkpoint with the {@code stored} label belongs to this model. */
    boolean matches(String stored) {
        return text.equals(stored) || earlier.contains(stored);
    }

    private static String label(ModelConfig config, String hash) {
        return config.name() + " " + hash + " " + String.join(" ", Checkpoint.ARGUMENTS);
    }

    /** The hash of a module and all modules that it uses. */
    static String fingerprint(SpecFiles files, String module) throws IOException {
        SpecText spec = SpecText.of(files);
        List<String> used = Stream.concat(Stream.of(module), spec.modulesOf(module).stream())
                .toList();
        try {
            return Fingerprint.hash(used.stream()
                    .map(name -> Fingerprint.hash(spec.module(name)))
                    .toList());
        } catch (UncheckedIOException e) {
            // TLC reports the error, unless --tla2tools names a version that reads more than the bundled parser.
            // Without a syntax tree, it is not certain which modules are used, so all count.
            return spec.hash(files.modules().stream()
                    .filter(CheckpointLabel::isModule)
                    .map(file -> String.valueOf(file.getFileName()))
                    .toList());
        }
    }

    /** The checksum in the label of an earlier version that has checked exactly these files. */
    private static long checksum(ModelConfig config, SpecFiles files) throws IOException {
        CRC32 checksum = checksum(config.text());
        for (Path folder : files.folders().stream().filter(Files::isDirectory).toList()) {
            for (Path module : Folders.list(folder, CheckpointLabel::isModule)) {
                checksum.update(Files.readAllBytes(module));
            }
        }
        return checksum.getValue();
    }

    private static boolean isModule(Path file) {
        return file.toString().endsWith(".tla") && !file.toString().contains("_TTrace_");
    }

    /**
     * The same checksum for modules of which only the CRC-32 and the total length are known. CRC-32 is linear: if Z is
     * as many zero bytes as B has, then crc(A + B) = crc(A + Z) ^ crc(Z) ^ crc(B).
     */
    private static long checksum(ModelConfig config, long ofModules, int length) {
        String zeros = "\0".repeat(length);
        return checksum(config.text() + zeros).getValue() ^ checksum(zeros).getValue() ^ ofModules;
    }

    private static CRC32 checksum(String text) {
        CRC32 checksum = new CRC32();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return checksum;
    }
}
