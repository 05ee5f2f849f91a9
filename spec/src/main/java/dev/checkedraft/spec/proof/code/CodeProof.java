package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.code.CodePlan.Call;
import dev.checkedraft.spec.proof.code.Machine.Check;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.smt.UntranslatableException;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The proof that the Java core does what RaftCode.tla says: the obligations from which that follows. */
public final class CodeProof {
    public static final String MODULE = "RaftCode";

    /** The plan whose invariants hold before each call. */
    private static final String BASE = "RaftSnapshotsInduction";

    final CodePlan plan;
    final TranslatedSpec spec;
    final Source source;
    final Coverage coverage;

    /** What a proof may use. */
    private final Set<String> facts;

    private final int servers;

    private CodeProof(CodePlan plan, TranslatedSpec spec, Set<String> facts, int servers, Path core)
            throws IOException {
        this.plan = plan;
        this.spec = spec;
        this.facts = facts;
        this.servers = servers;
        source = Source.read(core);
        new Subset(source).checkDeclarations();
        coverage = new Coverage(source, plan);
        coverage.check();
    }

    /** The proof of the same statement for other sources. */
    CodeProof of(Path core) throws IOException {
        return new CodeProof(plan, spec, facts, servers, core);
    }

    /**
     * Reads the specs in a folder, and the core's sources in another.
     *
     * @param servers the number of servers; 0 for any
     * @throws Refusal if the core declares something that the proof does not understand or account for
     */
    public static CodeProof read(Path folder, Path core, int servers) throws IOException {
        CodePlan plan = JsonFile.read(folder.resolve("proof/" + MODULE + ".json"), CodePlan.class);
        SpecTree tree = SpecTree.read(folder, MODULE);
        List<String> sorts = List.of("Any!TypeOK", "Any!MessagesOK", "Any!HistoryOK", "SnapshotsOK", "Sorts");
        Set<String> facts = new HashSet<>(Lists.join(Proof.invariants(folder, BASE), tree.assumptions()));
        Nodes.conjuncts(tree.definition("Assumed").getBody()).forEach(part -> facts.add(Nodes.operator(part)));
        return new CodeProof(plan, new TranslatedSpec(tree, sorts, plan.named()), facts, servers, core);
    }

    /** What the proof shows of each public method of the core. */
    public List<String> statement() {
        return List.of(
                "builds on the proof of " + BASE.replace("Induction", ""),
                "proved as RaftCode.tla says: " + String.join(", ", plan.proved()),
                "proved only as far as these use them: " + String.join(", ", plan.withinCalls()),
                "assumed, and unchanged: " + String.join(", ", plan.assumed().keySet()),
                "not covered: " + String.join(", ", plan.notCovered()));
    }

    /**
     * The obligations of the chosen calls and contracts, in a deterministic order.
     *
     * @throws Refusal if they run code that the executor does not understand
     */
    public List<Obligation> obligations(Predicate<String> chosen) {
        List<Obligation> all = new ArrayList<>();
        List<Call> calls = plan.contractsAndCalls();
        for (int number = 0; number < calls.size(); number++) {
            if (chosen.test(calls.get(number).name())) {
                all.addAll(obligations(calls.get(number), number));
            }
        }
        return all;
    }

    /** Executes a call or a contract, which leaves its facts and checks in the machine. */
    void execute(Call call, CodeSpec module, Machine machine) {
        Executor executor = new Executor(source, machine);
        Bridge bridge = new Bridge(source, machine, module);
        Contracts contracts = new Contracts(executor, bridge, plan.contracts());
        try {
            machine.run(() -> {
                if (plan.contracts().contains(call)) {
                    contracts.prove(call, coverage.method(call.method()));
                } else {
                    executor.shortcut = contracts;
                    new CallProof(executor, bridge, plan, coverage).run(call);
                }
            });
        } catch (Refusal e) {
            throw e.at(machine.place);
        } catch (UntranslatableException e) {
            throw new Refusal(call.method() + ": RaftCode.tla cannot describe a value of this call: " + e.getMessage());
        }
    }

    /** The clauses that hold before a call. */
    List<Term> given(Call call, List<String> uses, CodeSpec module) {
        List<Term> given = new ArrayList<>(Query.prepared(module.optional(call.name() + "Given")));
        for (String use : uses) {
            if (!facts.contains(use)) {
                throw new Refusal("proof/RaftCode.json: " + call.name() + " uses " + use + ", which is not proved");
            }
            boolean isOfConstants = spec.tree.assumptions().contains(use);
            given.addAll(Query.prepared(
                    isOfConstants ? spec.assumption(use, module.tla()) : module.formula(use, List.of())));
        }
        return given;
    }

    private List<Obligation> obligations(Call call, int number) {
        CodeSpec module = new CodeSpec(spec.tree, spec.state());
        Machine machine = new Machine(new Values(module.tla()));
        execute(call, module, machine);
        boolean isContract = plan.contracts().contains(call);
        List<String> uses = isContract ? call.uses() : Lists.join(plan.uses(), call.uses());
        Premises premises = new Premises(given(call, uses, module), machine.facts);
        Theory theory = spec.theory(servers);
        for (String function : call.omits()) {
            theory.axioms().removeIf(axiom -> Term.contains(axiom, part -> Term.applies(part, function)));
        }

        List<Obligation> all = new ArrayList<>();
        Set<Term> done = new HashSet<>();
        // If the call could not return, everything would be proved of its result.
        Check returns = new Check(call.method(), "the call can return", Term.FALSE, machine.facts.size(), 0);
        for (Check check : Lists.join(machine.checks, List.of(returns))) {
            boolean isLast = check.equals(returns);
            for (Term goal : NormalForm.clauses(check.goal())) {
                if (done.add(goal) || isLast) {
                    Query query = new Query(module.tla().symbols, theory);
                    (isContract ? call.omits() : plan.closed()).forEach(query::hide);
                    premises.addTo(query, check, isContract || isLast || Premises.hasLargeNumber(goal));
                    query.addNegation(goal);
                    all.add(new Obligation(
                            isLast ? Obligation.CONSISTENT : call.name(),
                            "Java",
                            List.of(call.method(), check.place() + ": " + check.what()),
                            number,
                            all.size() + 1,
                            uses,
                            "",
                            query.text(spec.kinds)));
                }
            }
        }
        return all;
    }
}
