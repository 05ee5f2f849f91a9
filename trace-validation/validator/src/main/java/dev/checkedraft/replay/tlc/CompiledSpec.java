package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.eval.CompiledAction;
import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.trace.Membership;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.parser.SyntaxTreeNode;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.tool.TLCStateMut;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * The spec in compiled form, loaded from a file. It is enough for replaying a trace. Parsing the spec with TLC takes
 * longer, and is needed only to explain a divergence.
 *
 * <p>{@code Raft.compiled} is for clusters in which all servers always vote, {@code RaftMembership.compiled} for those with
 * membership changes. CompiledSpecTest writes both files, and compares them with what TLC parses. A file has one line each
 * for the spec's hash, the variables, each branch and each action.
 *
 * @param branches the branches of the spec, indexed as in {@link Branches#mark}
 * @param actions the actions of Raft.tla that could be compiled
 * @param any compiles an action of AnyRaft.tla, by its name; few traces need more than one
 * @param init the initial predicate; null if it could not be compiled
 */
record CompiledSpec(
        List<Branch> branches,
        Map<Action, CompiledAction> actions,
        Function<String, CompiledAction> any,
        @Nullable CompiledAction init,
        TLCState initial) {
    /** The prefix of the names of AnyRaft.tla's actions in RaftReplay.tla. */
    static final String ANY = "AnyRaft!";

    /** The name of the initial predicate in the compiled file. */
    static final String INITIAL = "ReplayInit";

    /**
     * Loads the compiled spec for these servers; null if the file was compiled from another version of the spec.
     *
     * @param isFixed whether all servers vote from the beginning to the end
     */
    static @Nullable CompiledSpec load(TlcValues cluster, Membership membership, boolean isFixed, String hash) {
        String file = file(isFixed);
        List<String> lines = lines(file);
        if (lines.isEmpty() || !lines.get(0).equals(hash)) {
            return null;
        }
        declare(lines.get(1).split(" "));
        Map<String, Value> constants = constants(cluster, membership);
        List<Branch> branches = new ArrayList<>();
        Map<String, String> texts = new HashMap<>();
        for (String line : lines.subList(2, lines.size())) {
            String[] parts = line.split("\t", -1);
            if (parts.length == 2) {
                texts.put(parts[0], parts[1]);
            } else {
                branches.add(new Branch(parts[0], parts[1], parts[2], parts[3]));
            }
        }
        Function<String, CompiledAction> actions = name -> {
            String text = texts.get(name);
            if (text == null) {
                throw new IllegalStateException("no " + name + " in " + file);
            }
            return CompiledAction.parse(text, constants);
        };
        Map<Action, CompiledAction> raftActions = new EnumMap<>(Action.class);
        for (Action action : isFixed ? Action.OF_RAFT : List.of(Action.values())) {
            raftActions.put(action, actions.apply(action.label()));
        }
        CompiledAction init = actions.apply(INITIAL);
        return new CompiledSpec(
                List.copyOf(branches),
                raftActions,
                name -> actions.apply(ANY + name),
                init,
                init.initial().orElseThrow());
    }

    /** This spec with the constants of another cluster. Calls {@code parsed} only for the parts that cannot be relinked. */
    CompiledSpec forCluster(TlcValues cluster, Membership membership, Supplier<ParsedSpec> parsed) {
        Map<String, Value> constants = constants(cluster, membership);
        Map<Action, CompiledAction> linked = new EnumMap<>(Action.class);
        actions.forEach((action, code) -> code.with(constants).ifPresent(its -> linked.put(action, its)));
        TLCState first = Optional.ofNullable(init)
                .flatMap(code -> code.with(constants))
                .flatMap(CompiledAction::initial)
                .orElseGet(() -> parsed.get().initial());
        return new CompiledSpec(branches, linked, name -> parsed.get().any(name), null, first);
    }

    /** The name of the file with the compiled spec. */
    static String file(boolean isFixed) {
        return isFixed ? "Raft.compiled" : "RaftMembership.compiled";
    }

    private static List<String> lines(String file) {
        byte[] contents = Resources.find(CompiledSpec.class, file);
        return contents == null
                ? List.of()
                : new String(contents, StandardCharsets.UTF_8).lines().toList();
    }

    /** The constants of RaftReplay.cfg. */
    private static Map<String, Value> constants(TlcValues cluster, Membership membership) {
        List<String> servers = cluster.servers();
        Value empty = new StringValue("");
        Map<String, Value> constants = new ConcurrentHashMap<>();
        constants.put("Server", cluster.serverSet(servers).normalize());
        constants.put("NoOp", empty);
        constants.put("Nil", empty);
        constants.put("TRUE", BoolValue.ValTrue);
        constants.put("FALSE", BoolValue.ValFalse);
        constants.putAll(TraceConstants.SETS);
        constants.put("OnAppend", TlcValues.bool(membership.onAppend()));
        constants.put("Initial", Entries.voterSets(membership.voters()));
        Value[] election = new Value[servers.size()];
        Value[] commit = new Value[servers.size()];
        for (int size = 1; size <= servers.size(); size++) {
            election[size - 1] = IntValue.gen(membership.quorums(size).election());
            commit[size - 1] = IntValue.gen(membership.quorums(size).commit());
        }
        constants.put("ElectionQuorum", new TupleValue(election));
        constants.put("CommitQuorum", new TupleValue(commit));
        return constants;
    }

    /** Declares the variables, numbered as TLC does when it parses the spec. */
    @SuppressWarnings("nullness:argument") // replay never asks a variable for its module
    private static void declare(String... names) {
        if (TLCState.Empty != null) {
            return;
        }
        OpDeclNode[] variables = new OpDeclNode[names.length];
        UniqueString.setVariableCount(names.length);
        for (int k = 0; k < names.length; k++) {
            UniqueString name = UniqueString.uniqueStringOf(names[k]);
            name.setLoc(k);
            variables[k] = new OpDeclNode(
                    name,
                    ASTConstants.VariableDeclKind,
                    LevelConstants.VariableLevel,
                    0,
                    null,
                    null,
                    SyntaxTreeNode.nullSTN);
        }
        TLCStateMut.setVariables(variables);
    }
}
