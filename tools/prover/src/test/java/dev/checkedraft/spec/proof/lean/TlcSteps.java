package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.Action;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.ToolIO;
import util.UniqueString;

/**
 * Writes pairs of states as JSON, with TLC's values of some formulas: steps of a random or scripted run, steps that are damaged, and steps
 * from damaged states. It runs in a JVM of its own, since TLC keeps global state.
 */
final class TlcSteps {
    private static final int STEPS = 30;

    /** A scripted run tries every damage once in this many steps. */
    private static final int ALL_DAMAGES = 12;

    private final FastTool tool;
    private final Random random;
    private final List<String> formulas;
    private final List<String> lines = new ArrayList<>();

    private TlcSteps(Path folder, long seed, List<String> formulas) {
        this.tool = new FastTool(folder.toString(), "Steps", "Steps", new SpecTree.InFolder(folder));
        this.random = new Random(seed);
        this.formulas = formulas;
    }

    /** Arguments: the folder with Steps.tla and Steps.cfg, a seed, the output, and the names of the formulas. */
    public static void main(String[] args) throws IOException {
        ToolIO.setMode(ToolIO.TOOL);
        TlcSteps steps = new TlcSteps(
                Path.of(args[0]), Long.parseLong(args[1]), List.of(args).subList(3, args.length));
        steps.run();
        Files.write(Path.of(args[2]), steps.lines);
    }

    private void run() {
        List<TLCState> seen = new ArrayList<>();
        TLCState now = tool.getInitStates().elementAt(0);
        OpDefNode script = tool.getRootModule().getOpDef("Script");
        for (int step = 0;
                script == null ? step < STEPS : !scripted(script, step, now).isEmpty();
                step++) {
            seen.add(now);
            List<TLCState> all = new ArrayList<>(successors(now));
            TLCState next = script == null
                    ? progress(now, all)
                    : scripted(script, step, now).get(0);
            write(now, next);
            write(now, any(all));
            write(now, mix(next, random.nextBoolean() ? now : any(all)));
            TLCState odd = mix(mix(now, any(seen)), any(seen));
            List<TLCState> fromOdd = successors(odd);
            write(odd, fromOdd.isEmpty() ? now : any(fromOdd));
            TLCState damaged = damaged(now);
            write(now, damaged);
            write(damaged, damaged(damaged));
            if (script != null && step % ALL_DAMAGES == 0) {
                for (TLCState each : damages(now)) {
                    write(now, each);
                    write(each, now);
                }
            }
            now = next;
        }
    }

    /** TLC's successors; none if it finds an error. */
    private List<TLCState> successors(TLCState state) {
        List<TLCState> found = new ArrayList<>();
        try {
            for (Action action : tool.getActions()) {
                StateVec states = tool.getNextStates(action, state);
                IntStream.range(0, states.size()).forEach(k -> found.add(states.elementAt(k)));
            }
        } catch (RuntimeException undefined) {
            return List.of();
        }
        return Collections.unmodifiableList(found);
    }

    /** Mostly a step that does one of the things that lead to commits and conflicts. */
    private TLCState progress(TLCState now, List<TLCState> all) {
        List<String> aims = new ArrayList<>(
                List.of("Counts", "Counts", "Counts", "Votes", "Copies", "Copies", "Replicates", "Appends"));
        Collections.shuffle(aims, random);
        Collections.shuffle(all, random);
        aims.add(random.nextInt(12) == 0 ? 0 : aims.size(), "Disturbs");
        for (String aim : aims) {
            for (TLCState next : all) {
                if (holds(aim, now, next)) {
                    return next;
                }
            }
        }
        return all.get(0);
    }

    /** The value of a definition; for [][A]_v that of [A]_v. */
    private boolean holds(String name, TLCState before, TLCState after) {
        SemanticNode body = tool.getRootModule().getOpDef(name).getBody();
        if (body instanceof OpApplNode always && always.getOperator().getName().equals("[]")) {
            body = always.getArgs()[0];
        }
        return ((BoolValue) tool.eval(body, Context.Empty, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD))
                .val;
    }

    private TLCState damaged(TLCState state) {
        return any(damages(state));
    }

    private List<TLCState> damages(TLCState state) {
        return after(tool.getRootModule().getOpDef("Damage"), Context.Empty, state);
    }

    private List<TLCState> scripted(OpDefNode script, int step, TLCState state) {
        return after(script, Context.Empty.cons(script.getParams()[0], IntValue.gen(step)), state);
    }

    private List<TLCState> after(OpDefNode action, Context arguments, TLCState state) {
        StateVec states = tool.getNextStates(new Action(action.getBody(), arguments, action), state);
        return IntStream.range(0, states.size()).mapToObj(states::elementAt).toList();
    }

    /** The first state, with one variable of the second. */
    private TLCState mix(TLCState first, TLCState second) {
        UniqueString name = any(List.of(TLCState.vars)).getName();
        return first.copy().bind(name, second.lookup(name));
    }

    /** A line begins with a character for each formula: 1, 0, or ? where TLA+ leaves the value open. */
    private void write(TLCState before, TLCState after) {
        StringBuilder values = new StringBuilder();
        for (String name : formulas) {
            try {
                values.append(holds(name, before, after) ? '1' : '0');
            } catch (RuntimeException undefined) {
                values.append('?');
            }
        }
        lines.add(values + " [" + json(before) + "," + json(after) + "]");
    }

    private static String json(TLCState state) {
        return Stream.of(TLCState.vars)
                .map(variable -> "\"" + variable.getName() + "\":" + json((Value) state.lookup(variable.getName())))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** A model value such as s2 or v1 is its number, and a function is the list of its values. */
    private static String json(Value value) {
        if (value instanceof BoolValue flag) {
            return String.valueOf(flag.val);
        } else if (value instanceof IntValue || value instanceof StringValue) {
            return value.toString();
        } else if (value instanceof ModelValue name) {
            return name.toString().equals("Nil") ? "null" : name.toString().substring(1);
        } else if (value instanceof RecordValue record) {
            return IntStream.range(0, record.names.length)
                    .mapToObj(k -> "\"" + record.names[k] + "\":" + json(record.values[k]))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        Value[] parts = value instanceof Enumerable
                ? ((SetEnumValue) value.toSetEnum().normalize()).elems.toArray()
                : ((FcnRcdValue) value.toFcnRcd().normalize()).values;
        return Stream.of(parts).map(TlcSteps::json).collect(Collectors.joining(",", "[", "]"));
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
