package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.manifest.Mutant.Edit;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Changes of the specs that make them unsafe, each written without a look at how the prover works. */
record UnsafeEdits(List<UnsafeEdit> edits) {
    /**
     * One of them.
     *
     * @param module the spec that it makes unsafe, as in {@code raft prove --module}
     * @param actions the actions of which one must be named when it is refused
     */
    record UnsafeEdit(String id, String title, String module, List<String> actions, List<Edit> edits) {
        /** Makes a copy of the spec unsafe. */
        Path apply(SpecFiles spec, Path directory) throws IOException {
            Path copy = SpecCopy.of(spec, directory).root();
            for (Edit edit : edits) {
                Path file = copy.resolve(edit.file());
                String text = Files.readString(file);
                int at = text.indexOf(edit.find());
                if (at < 0 || text.indexOf(edit.find(), at + 1) >= 0) {
                    throw new IOException(id + ": not once in " + edit.file() + ": " + edit.find());
                }
                Files.writeString(file, text.replace(edit.find(), edit.replace()));
            }
            return copy;
        }

        @Override
        public String toString() {
            return id;
        }
    }

    static List<UnsafeEdit> all() throws IOException {
        try {
            return JsonFile.read(
                            Path.of(UnsafeEdits.class
                                    .getResource("unsafe-edits.json")
                                    .toURI()),
                            UnsafeEdits.class)
                    .edits();
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }
}
