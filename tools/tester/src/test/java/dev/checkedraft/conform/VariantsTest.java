package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.drive.Level;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every correct port conforms and passes the vectors, whatever it does where it has a choice. */
class VariantsTest {
    /** {@code -Draft.variant-runs=1000} tries more. */
    private static final int RUNS = Integer.getInteger("raft.variant-runs", 30);

    @ParameterizedTest
    @EnumSource
    @Tag("long") // a run of conform for each variant
    void conforms(Variants variant) {
        ConformReport report = Conformance.check(variant.nodes, PortingKit.options(0, RUNS, Level.ALL));
        report.mustConform();
        System.out.println(variant + ": " + report.text());
    }

    @ParameterizedTest
    @EnumSource
    void passesTheVectors(Variants variant) throws IOException, ProtocolException, InterruptedException {
        assertEquals(List.of(), Vectors.failing(PortLines.pipes(variant.nodes), false));
    }
}
