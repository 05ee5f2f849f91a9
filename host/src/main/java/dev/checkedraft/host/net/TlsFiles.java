package dev.checkedraft.host.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reloads a {@link TlsIdentity} when its files change. It keeps a working identity unless the new one is usable. */
final class TlsFiles {
    /** Rejected files are checked again after this time, since a certificate may not have been valid yet. */
    private static final long RETRY_NANOS = 2_000_000_000;

    /** Identifies one version of a file. The modification time alone would miss a copy that preserves timestamps. */
    private record Version(String file, long modified, int contentHash) {}

    private final Path directory;
    private final String name;
    private final Consumer<String> log;
    private TlsIdentity identity;
    private List<Version> loaded;
    private List<Version> rejected = List.of();
    private long rejectedAt = 0;

    TlsFiles(Path directory, String name, Consumer<String> log) {
        this.directory = directory;
        this.name = name;
        this.log = log;
        loaded = versions(directory, name);
        identity = TlsIdentity.read(directory, name);
    }

    synchronized TlsIdentity current() {
        List<Version> found = versions(directory, name);
        if (found.equals(loaded)) {
            rejected = List.of();
        } else if (!found.equals(rejected) || System.nanoTime() - rejectedAt > RETRY_NANOS) {
            try {
                reload(found);
            } catch (IllegalArgumentException e) {
                reject(found, String.valueOf(e.getMessage()));
            }
        }
        return identity;
    }

    private void reload(List<Version> found) {
        TlsIdentity next = TlsIdentity.read(directory, name);
        String problem = next.problem();
        // If the old files fail the check too, either they are no better, or the peers trust another authority than
        // this node does. Then reject only files that no peer could accept.
        String refusal = problem != null && identity.problem() != null
                ? TlsIdentity.problemUnderAnyAuthority(directory, name)
                : problem;
        if (refusal != null) {
            reject(found, refusal);
            return;
        } else if (problem != null || !rejected.isEmpty()) {
            log.accept("reloaded " + changed(found) + (problem == null ? "" : ", but " + problem));
        }
        identity = next;
        loaded = found;
        rejected = List.of();
    }

    private void reject(List<Version> found, String problem) {
        if (!found.equals(rejected)) {
            log.accept("cannot reload " + changed(found) + ": " + problem
                    + "; the previous certificates stay in use until this is fixed");
        }
        rejected = found;
        rejectedAt = System.nanoTime();
    }

    private String changed(List<Version> found) {
        return found.stream()
                .filter(version -> !loaded.contains(version))
                .map(Version::file)
                .collect(Collectors.joining(", "));
    }

    private static List<Version> versions(Path directory, String name) {
        return Stream.of("ca.pem", name + ".pem", name + ".key")
                .map(file -> version(directory.resolve(file)))
                .toList();
    }

    private static Version version(Path file) {
        try {
            return new Version(
                    file.toString(),
                    Files.getLastModifiedTime(file).toMillis(),
                    Arrays.hashCode(Files.readAllBytes(file)));
        } catch (IOException e) {
            return new Version(file.toString(), -1, 0); // The reload reports it.
        }
    }
}
