package dev.checkedraft.spec.evaluation;

import java.lang.reflect.Method;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.impl.FastTool;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.MethodValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Java in place of the operator LastConfig, on which TLC would spend most of a replay. */
public final class TlcOverrides {
    private static final StringValue VALUE = new StringValue("value");

    private TlcOverrides() {}

    static void install(FastTool tool) {
        for (ModuleNode module : tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
            OpDefNode definition = module.getOpDef("LastConfig");
            for (Method method : TlcOverrides.class.getMethods()) {
                if (definition != null
                        && method.getName().equals("lastConfig")
                        && method.getParameterCount() == definition.getArity()) {
                    definition.setToolObject(tool.getId(), MethodValue.get(method));
                }
            }
        }
    }

    public static Value lastConfig(Value log) {
        return lastConfig(log, IntValue.gen(log.size()));
    }

    public static Value lastConfig(Value log, Value upTo) {
        Value[] entries = ((TupleValue) log).elems;
        int index = ((IntValue) upTo).val;
        while (index > 0 && !(((RecordValue) entries[index - 1]).select(VALUE) instanceof SetEnumValue)) {
            index--;
        }
        return IntValue.gen(index);
    }
}
