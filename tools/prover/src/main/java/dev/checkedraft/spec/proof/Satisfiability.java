package dev.checkedraft.spec.proof;

import com.microsoft.z3.Params;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Status;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.Assumption;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import dev.checkedraft.spec.variant.ExampleConstants;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tla2sany.semantic.SemanticNode;

/**
 * Whether any constants satisfy all ASSUMEs of a variant of Raft.tla. If none do, its theorems are vacuous, even if the proof
 * uses only some of the ASSUMEs. Z3 looks for a contradiction, and TLC for values.
 */
public final class Satisfiability {
    /** The solver's effort limit for one query. */
    private static final int LIMIT = Prover.LIMIT / 20;

    /** The result of the check. */
    public sealed interface Result {}

    /**
     * Some constants satisfy all ASSUMEs.
     *
     * @param example such values in TLA+, by constant name; empty if the spec has only the shipped ASSUMEs
     */
    public record Satisfiable(Map<String, String> example) implements Result {}

    /**
     * Z3 has refuted the ASSUMEs.
     *
     * @param message one line that names the conjuncts that contradict each other
     */
    public record Contradictory(String message) implements Result {}

    /**
     * Neither values nor a contradiction were found.
     *
     * @param message one line that says which ASSUME was not satisfied
     */
    public record Unknown(String message) implements Result {}

    private final SpecTree tree;
    private final Kinds kinds = new Kinds(Map.of());
    private final Translator translator;
    private final Theory theory = Theory.of(List.of(), 0);

    private Satisfiability(SpecTree tree, SpecConstants constants) {
        this.tree = tree;
        this.translator = constants.translator(kinds);
    }

    /**
     * Checks the ASSUMEs of Raft.tla and RaftProperties.tla. If they are the shipped ones, it only parses those modules.
     *
     * @param folder a spec folder, as for {@link Proof#read(Path, String)}
     * @throws IOException if Raft.tla cannot be read
     */
    public static Result of(Path folder) throws IOException {
        return of(folder, read(folder));
    }

    /** Like {@link #of(Path)}, but without parsing anything again. The proof's module must extend Raft.tla. */
    public static Result of(Proof proof) {
        String properties = WalkedSpec.RAFT.properties();
        SpecTree tree = proof.tree();
        return of(proof.folder(), tree.of(tree.includes(properties) ? properties : WalkedSpec.RAFT.module));
    }

    private static Result of(Path folder, SpecTree tree) {
        SpecConstants constants = SpecConstants.of(tree);
        List<SemanticNode> conjuncts = Assumption.all(tree).stream()
                .flatMap(assumption -> assumption.conjuncts().stream())
                .toList();
        List<String> shipped = Assumptions.reliedOn(tree, constants);
        if (conjuncts.stream().allMatch(part -> Nodes.isStandard(part) && shipped.contains(tree.parsedText(part)))) {
            return new Satisfiable(Map.of());
        }
        List<SemanticNode> contradiction =
                Prover.missing() == null ? new Satisfiability(tree, constants).contradiction(conjuncts) : List.of();
        if (!contradiction.isEmpty()) {
            return new Contradictory("no constants satisfy "
                    + contradiction.stream()
                            .map(part -> "ASSUME " + tree.text(part) + " (" + Nodes.place(part) + ")")
                            .collect(Collectors.joining(" and "))
                    + ", so every theorem would be vacuous");
        }
        try {
            return new Satisfiable(ExampleConstants.find(SpecFiles.in(folder)));
        } catch (IOException e) {
            return new Unknown("the ASSUMEs may be unsatisfiable: " + e.getMessage());
        }
    }

    private static SpecTree read(Path folder) throws IOException {
        try {
            return SpecTree.read(folder, WalkedSpec.RAFT.properties());
        } catch (IOException e) {
            // No proof can use the ASSUMEs of a module that cannot be read.
            return SpecTree.read(folder, WalkedSpec.RAFT.module);
        }
    }

    /** Conjuncts that contradict each other, none of which the solver can do without; empty if it finds none. */
    private List<SemanticNode> contradiction(List<SemanticNode> conjuncts) {
        List<SemanticNode> core =
                conjuncts.stream().filter(this::isTranslatable).toList();
        if (!isRefuted(core)) {
            return List.of();
        }
        for (SemanticNode conjunct : List.copyOf(core)) {
            List<SemanticNode> rest =
                    core.stream().filter(other -> !other.equals(conjunct)).toList();
            core = isRefuted(rest) ? rest : core;
        }
        return core;
    }

    private boolean isTranslatable(SemanticNode conjunct) {
        try {
            return !query(List.of(conjunct)).isEmpty();
        } catch (UntranslatableException e) {
            return false;
        }
    }

    private String query(List<SemanticNode> conjuncts) {
        Query query = new Query(translator.symbols, theory);
        // The spec assumes that there is a server, which the axioms on cardinalities do not say.
        query.add(Term.atMost(
                Term.number(1), Term.apply("card", Term.INT, Term.apply("everyone", Kinds.SERVERS.sort()))));
        conjuncts.forEach(part -> query.add(Assumption.of(tree, part).formula(translator)));
        return query.text(kinds);
    }

    private boolean isRefuted(List<SemanticNode> conjuncts) {
        try (RepeatableContext context = new RepeatableContext()) {
            // Unlike the prover, keep model-based instantiation on: assumptions have few terms to trigger quantifiers.
            Solver solver = context.mkSimpleSolver();
            Params params = context.mkParams();
            params.add("rlimit", LIMIT);
            solver.setParameters(params);
            solver.add(context.parse(Prover.commands(query(conjuncts))));
            return solver.check() == Status.UNSATISFIABLE;
        }
    }
}
