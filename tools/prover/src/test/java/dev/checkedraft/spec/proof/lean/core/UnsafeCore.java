package dev.checkedraft.spec.proof.lean.core;

import dev.checkedraft.spec.proof.code.CoreSources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A case from {@code unsafe-cores.json}: the core's sources with an injected bug. */
record UnsafeCore(String what, Outcome outcome, String where, List<SourceEdit> edits) {
    enum Outcome {
        /** The checksum of the file {@code where} differs. */
        REJECTED,
        /** The Lean module {@code where} does not compile. */
        UNPROVED,
        /** Lean finds a counterexample to the property {@code where}. */
        REFUTED
    }

    static List<UnsafeCore> with(Outcome outcome) throws IOException {
        UnsafeCore[] all = JsonMapper.builder()
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build()
                .readValue(resource("unsafe-cores.json"), UnsafeCore[].class);
        return Stream.of(all).filter(core -> core.outcome == outcome).toList();
    }

    static String resource(String name) throws IOException {
        try (var in = UnsafeCore.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    Translation translate() throws IOException {
        Path folder = CoreSources.extractCore();
        for (SourceEdit edit : edits) {
            edit.apply(folder);
        }
        return CoreClaim.translate(folder);
    }

    @Override
    public String toString() {
        return what;
    }
}
