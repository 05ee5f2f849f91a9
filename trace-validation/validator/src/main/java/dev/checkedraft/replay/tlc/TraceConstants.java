package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.util.Collections;
import java.util.Map;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/**
 * The constants {@code Value} and {@code Configurations} in a replay. A trace may use any value and configuration, so an
 * edited action can test membership in these sets, but gets an error if it enumerates them.
 */
final class TraceConstants {

    static final Map<String, Value> SETS =
            Map.of("Value", new UserValue(new OpenSet(false)), "Configurations", new UserValue(new OpenSet(true)));

    private TraceConstants() {}

    /**
     * Replaces the empty sets of RaftReplay.cfg, and makes TLC evaluate again each constant definition that uses those
     * sets or a CHOOSE among names. TLC has cached the values of such definitions while loading the spec.
     */
    static void bind(ReplayTool tool) {
        for (OpDeclNode constant : tool.getRootModule().getConstantDecls()) {
            Value set = SETS.get(constant.getName().toString());
            if (set != null) {
                constant.setToolObject(tool.getId(), set);
            }
        }
        for (ModuleNode module : tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
            for (OpDefNode definition : Nodes.definitions(module)) {
                if (definition.getArity() == 0
                        && definition.getLevel() == LevelConstants.ConstantLevel
                        && (!Collections.disjoint(UsedVariables.of(definition), SETS.keySet())
                                || !new TlcChoices(definition).sites().isEmpty())) {
                    definition.setToolObject(tool.getId(), definition);
                }
            }
        }
    }

    private static final class OpenSet extends UserObj {

        private static final long serialVersionUID = 1L;

        private final boolean isOfConfigurations;

        OpenSet(boolean isOfConfigurations) {
            this.isOfConfigurations = isOfConfigurations;
        }

        @Override
        public boolean member(Value element) {
            return element instanceof StringValue text
                    ? !isOfConfigurations && text.val.length() > 0
                    : isOfConfigurations;
        }

        @Override
        public int compareTo(Value other) {
            throw unknown();
        }

        @Override
        public boolean isFinite() {
            throw unknown();
        }

        private IllegalStateException unknown() {
            return new IllegalStateException("a trace does not determine the set " + name());
        }

        private String name() {
            return isOfConfigurations ? "Configurations" : "Value";
        }

        @Override
        @SuppressWarnings("JdkObsolete") // TLC's signature
        public StringBuffer toString(StringBuffer buffer, int offset, boolean swallow) {
            return buffer.append(name());
        }
    }
}
