package dev.checkedraft.spec.proof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.microsoft.z3.Version;
import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.spec.proof.ProofVerdict.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A persistent cache of the groups of queries that Z3 has proved, so that after an edit only the changed queries are
 * solved. Thread-safe.
 *
 * <p>An entry is an HMAC of the queries' exact text, Z3's version, and the prover's code and settings. Every run still
 * translates the specs and the core, so there are no dependencies to track. The secret key is kept outside the cache,
 * so a line that is damaged, or was written without the key, matches no query. Appends therefore need no lock.
 */
public final class ProofCache {
    static final String FILE = "proved-queries.txt";

    /** The maximum size of the cache file. A larger file is deleted when the cache is opened. */
    static final int MAX_BYTES = 16 << 20;

    private static final String ALGORITHM = "HmacSHA256";
    private static final int SECRET_BYTES = 32;
    private static final int ENTRY_LENGTH = 64;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The classes that decide whether a query counts as proved. Their bytecode is part of every entry's HMAC key. */
    private static final List<Class<?>> DECIDING =
            List.of(Prover.class, RepeatableContext.class, ProofCache.class, ProofVerdict.class, Obligation.class);

    private final Path file;
    private final byte[] key;

    /** The entries of earlier runs. */
    private final Set<String> entries;

    private ProofCache(Path file, byte[] key, Set<String> entries) {
        this.file = file;
        this.key = key;
        this.entries = entries;
    }

    /**
     * Opens the cache in a directory, which need not exist. Z3 must be available.
     *
     * @param secret the file with the secret key; it is created if necessary
     */
    public static ProofCache open(Path directory, Path secret) throws IOException {
        Mac solver = mac(secret(secret));
        add(solver, Version.getFullVersion().getBytes(UTF_8));
        for (Class<?> type : DECIDING) {
            add(solver, Resources.bytes(type, type.getSimpleName() + ".class"));
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        Path file = directory.resolve(FILE);
        return new ProofCache(file, solver.doFinal(), read(file));
    }

    private static Set<String> read(Path file) throws IOException {
        if (!Files.isRegularFile(file, NOFOLLOW_LINKS) || Files.size(file) > MAX_BYTES) {
            Files.deleteIfExists(file);
            return Set.of();
        }
        try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(MAX_BYTES), ISO_8859_1)
                    .lines()
                    .filter(line -> line.length() == ENTRY_LENGTH)
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    private static byte[] secret(Path file) throws IOException {
        if (Files.isRegularFile(file) && Files.size(file) == SECRET_BYTES) {
            return Files.readAllBytes(file);
        }
        if (!Files.isWritable(file.resolveSibling("."))) {
            throw new IOException(
                    "cannot create its key in " + file.toAbsolutePath().getParent());
        }
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        // A temporary file is readable only by its owner, which protects the key.
        Path draft = Files.createTempFile(file.resolveSibling("."), "secret", ".new");
        try {
            Files.move(Files.write(draft, secret), file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        return secret;
    }

    /**
     * Reuses a group's proof, or else calls the solver. Only fully proved groups are stored, so the cache never changes
     * which obligations share a solver.
     */
    List<ProofVerdict> prove(List<Obligation> group, int limit, int seed, Supplier<List<ProofVerdict>> solver) {
        String entry = entry(group, limit, seed);
        if (entries.contains(entry)) {
            return group.stream()
                    .map(one -> new ProofVerdict(one, Result.REUSED, 0, 0, ""))
                    .toList();
        }
        List<ProofVerdict> verdicts = solver.get();
        if (verdicts.stream().filter(ProofVerdict::isProved).count() == group.size()) {
            try {
                // The leading line break ends any partial line that a crash has left.
                Files.writeString(file, "\n" + entry + "\n", CREATE, APPEND, NOFOLLOW_LINKS);
            } catch (IOException e) {
                // Losing an entry is harmless: the next run proves the group again.
            }
        }
        return verdicts;
    }

    private String entry(List<Obligation> group, int limit, int seed) {
        Mac mac = mac(key);
        for (Obligation one : group) {
            // A consistency check passes if its query is not refuted, so it must never share an entry with a proof.
            add(mac, (limit + " " + seed + " " + one.isOfConsistency()).getBytes(UTF_8));
            add(mac, one.text().getBytes(UTF_8));
        }
        return HexFormat.of().formatHex(mac.doFinal());
    }

    /** Adds a part with its length, so that no two lists of parts give the same bytes. */
    private static void add(Mac mac, byte[] part) {
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
        mac.update(part);
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
