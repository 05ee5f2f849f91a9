package dev.checkedraft.spec.run;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A directory from which TLC can resume a model.
 *
 * <p>TLC resumes any model from any checkpoint, and does not check the states in it again, so it would report that
 * properties hold in states where it has never evaluated them. A file in the checkpoint therefore identifies its model.
 *
 * @param module the model's module, after which TLC names its files
 */
record Checkpoint(Path directory, String module) {
    /** Fixes the fingerprint function. TLC picks another one at each start, which would match no saved fingerprint. */
    static final List<String> ARGUMENTS = List.of("-fp", "0");

    private static final String MODEL_FILE = "model.txt";

    /** The last file that TLC writes for every kind of checkpoint. */
    private static final String LAST_FILE = "vars.chkpt";

    /** Records the model whose checkpoints TLC writes to a directory. */
    static void label(Path directory, CheckpointLabel model) throws IOException {
        Files.writeString(directory.resolve(MODEL_FILE), model.text());
    }

    /** Locks a labeled checkpoint against other checks, until the returned object is closed. */
    static Closeable lock(Path directory) throws IOException {
        FileChannel label = FileChannel.open(directory.resolve(MODEL_FILE), StandardOpenOption.WRITE);
        if (label.tryLock() == null) {
            label.close();
            throw new IOException(directory + ": a running check uses this checkpoint: stop it first");
        }
        return label;
    }

    /**
     * Finds the newest checkpoint of a model in a directory, or in the dated subdirectories that TLC creates there.
     *
     * @throws IOException if there is none that this mode of TLC can read
     */
    static Checkpoint find(Path given, String module, CheckpointLabel model, boolean isDistributed) throws IOException {
        List<Path> all;
        try (Stream<Path> inside = Files.isDirectory(given) ? Files.list(given) : Stream.empty()) {
            all = Stream.concat(Stream.of(given), inside.sorted(Comparator.reverseOrder()))
                    .filter(directory -> Files.exists(directory.resolve(LAST_FILE)))
                    .toList();
        }
        String problem = all.isEmpty()
                ? "no checkpoint found: a check with --metadir writes one every 30 minutes, and deletes it when it passes"
                : "the checkpoint belongs to another model, or a definition has changed since: name the model"
                        + " that was stopped, or check without --recover";
        for (Path directory : all) {
            Path label = directory.resolve(MODEL_FILE);
            if (Files.exists(label) && model.matches(Files.readString(label))) {
                Checkpoint found = new Checkpoint(directory, module);
                if (isDistributed == (found.workers() == 0)) {
                    lock(directory).close();
                    return found;
                }
                problem = "the checkpoint was written " + (isDistributed ? "without" : "with")
                        + " --distributed: resume it in the same way";
            }
        }
        throw new IOException(given + ": " + problem);
    }

    /**
     * The number of worker threads that wrote a local checkpoint; 0 for a distributed one. Each thread reads back only its
     * own states, so TLC has to resume with the same number.
     */
    int workers() {
        int count = 0;
        while (Files.exists(directory.resolve(module + "-" + count + ".chkpt"))) {
            count++;
        }
        return count;
    }

    /**
     * Removes the fingerprints that a distributed run recorded after the checkpoint. TLC's server would take their states
     * for explored, although they are not in the saved queue, and pass a model without visiting their successors.
     */
    void discardLaterStates() throws IOException {
        try (DataInputStream saved =
                        new DataInputStream(Files.newInputStream(directory.resolve(module + ".st.chkpt")));
                FileChannel states = FileChannel.open(directory.resolve(module + ".st"), StandardOpenOption.WRITE)) {
            states.truncate(saved.readLong());
        }
    }
}
