package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.proof.syntax.TlaText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells whether a folder has the cluster spec and lemmas that are known to be proved. ProvedClusterTest writes the checksum. */
public final class ProvedCluster {
    static final String RESOURCE = "cluster.sha256";

    private static final Pattern WORD = Pattern.compile("\\w+");

    private ProvedCluster() {}

    public static boolean isIn(Path folder) throws IOException {
        try (InputStream in = ProvedCluster.class.getResourceAsStream(RESOURCE)) {
            return in != null
                    && new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .strip()
                            .equals(checksum(folder));
        }
    }

    /** Covers the lemmas' module, every module whose name occurs in the code of a covered one, and the plans of all these. */
    static String checksum(Path folder) throws IOException {
        StringBuilder all = new StringBuilder();
        Set<String> unread = new HashSet<>();
        try (Stream<Path> files = Files.list(folder)) {
            files.forEach(file -> unread.add(String.valueOf(file.getFileName())));
        }
        Deque<String> words = new ArrayDeque<>(List.of("ClusterFactsInduction"));
        while (!words.isEmpty()) {
            String name = words.remove();
            if (unread.remove(name + ".tla")) {
                String text = Files.readString(folder.resolve(name + ".tla"));
                Path plan = folder.resolve("proof/" + name + ".json");
                all.append(text)
                        .append('\0')
                        .append(Files.exists(plan) ? Files.readString(plan) : "")
                        .append('\0');
                WORD.matcher(TlaText.code(text)).results().forEach(word -> words.add(word.group()));
            }
        }
        try {
            byte[] bytes = all.toString().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
