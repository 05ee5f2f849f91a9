package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.checkedraft.core.RaftNode;
import dev.checkedraft.replay.eval.CompiledAction;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import org.junit.jupiter.api.Test;

class PlantedCoreTest {
    @Test
    void reloadsTheCoreButSharesTheSpecEvaluator() throws ClassNotFoundException {
        ClassLoader loader = PlantedCore.loader();
        assertNotSame(RaftNode.class, loader.loadClass(RaftNode.class.getName()));
        assertSame(SpecEvaluator.class, loader.loadClass(SpecEvaluator.class.getName()));
        assertSame(CompiledAction.class, loader.loadClass(CompiledAction.class.getName()));
    }
}
