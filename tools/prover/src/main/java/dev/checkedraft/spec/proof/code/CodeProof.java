package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.proof.code.CodePlan.Call;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Check;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Generates the obligations which prove that the Java core meets its specification, RaftCode.tla. {@link CodeVerdict}
 * has them solved and reports the result.
 */
public final class CodeProof {
    public static final String MODULE = "RaftCode";

    /** The plan's location, for messages that ask the user to edit it. */
    static final String PLAN_ADVICE = "proof/RaftCode.json in the spec directory, or in the copy given by --spec DIR";

    /** The plan whose invariants hold before each call. */
    static final String BASE = "RaftSnapshotsInduction";

    /** The formulas from which the types of the spec's variables are read. */
    static final List<String> SORTS = List.of("Any!TypeOK", "Any!MessagesOK", "Any!HistoryOK", "SnapshotsOK", "Sorts");

    final CodePlan plan;
    final TranslatedSpec spec;
    final Source source;
    final Coverage coverage;

    /** The names of the facts that the plan may list under {@code uses}. */
    private final Set<String> facts;

    private final int servers;

    /** The plan's policies that remain to be tried. This proof assumes the first of them. */
    private final List<String> policies;

    private CodeProof(
            CodePlan plan, TranslatedSpec spec, Set<String> facts, int servers, Source source, List<String> policies) {
        this.plan = plan;
        this.spec = spec;
        this.facts = facts;
        this.servers = servers;
        this.source = source;
        this.policies = policies;
        coverage = new Coverage(source, plan);
    }

    /** A proof of the same statement, with the same plan, for the sources in another folder. */
    CodeProof of(Path core) throws IOException {
        return new CodeProof(plan, spec, facts, servers, Source.read(core), policies);
    }

    /**
     * Reads the specs and the plan from {@code folder}, and the core's sources from {@code core}.
     *
     * @param servers the number of servers; 0 for any
     * @throws Refusal if the core does not compile, or the plan would add an assumption to the statement
     */
    public static CodeProof read(Path folder, Path core, int servers) throws IOException {
        CodePlan plan = plan(folder);
        SpecTree tree = PlanFormulas.readWithStatement(folder, plan);
        Set<String> facts = new HashSet<>(Lists.join(Proof.invariants(folder, BASE), tree.assumptions()));
        Nodes.conjuncts(tree.definition("Assumed").getBody()).forEach(part -> facts.add(Nodes.operator(part)));
        TranslatedSpec spec = new TranslatedSpec(tree, SORTS, plan.named());
        return new CodeProof(plan, spec, facts, servers, Source.read(core), plan.policies());
    }

    static CodePlan plan(Path folder) throws IOException {
        return JsonFile.read(folder.resolve("proof/" + MODULE + ".json"), CodePlan.class);
    }

    /** The policy that this proof assumes; "" if the plan has none. */
    String policy() {
        return policies.isEmpty() ? "" : policies.get(0);
    }

    /** Copies of this proof, one for each of the plan's later policies. */
    List<CodeProof> underOtherPolicies() {
        return IntStream.range(1, policies.size())
                .mapToObj(k -> new CodeProof(plan, spec, facts, servers, source, policies.subList(k, policies.size())))
                .toList();
    }

    /** Report lines that say which of the core's methods are proved, assumed or not covered. */
    public List<String> statement() {
        return List.of(
                "builds on the proof of " + BASE.replace("Induction", ""),
                "proved against RaftCode.tla: " + String.join(", ", plan.proved()),
                "proved only as used by those methods: " + String.join(", ", plan.withinCalls()),
                "assumed, and unchanged: " + String.join(", ", plan.assumed().keySet()),
                "not covered: " + String.join(", ", plan.notCovered()));
    }

    /**
     * Checks that the core's classes in this JVM were compiled from the sources in {@code core}. Returns one report
     * line per difference.
     */
    public List<String> differencesFromRunningClasses(Path core) throws IOException {
        return RunningCore.differences(core, source.binaryNames(), Source.present(CodeProof.class.getClassLoader()));
    }

    /**
     * Symbolically executes the calls and contracts whose names are {@code chosen}, and returns their goals in a
     * deterministic order.
     *
     * @throws Refusal with all reasons, if the core uses unsupported Java or has code that the plan does not account
     *     for
     */
    public List<Goal> goals(Predicate<String> chosen) {
        Set<String> reasons = new LinkedHashSet<>(new Subset(source).refusals());
        reasons.addAll(coverage.refusals());
        List<Goal> all = new ArrayList<>();
        List<Call> calls = plan.contractsAndCalls();
        for (int number = 0; number < calls.size(); number++) {
            try {
                if (chosen.test(calls.get(number).name())) {
                    all.addAll(goals(calls.get(number), number));
                }
            } catch (Refusal e) {
                reasons.addAll(e.reasons());
            } catch (RuntimeException e) {
                // The symbolic executor may crash on sources that are already rejected. If so, report the rejection.
                Refusal.throwFor(reasons);
                throw e;
            }
        }
        Refusal.throwFor(reasons);
        return all;
    }

    /**
     * Symbolically executes a call or a contract, and leaves its facts and checks in {@code machine}.
     *
     * @return notes for the report, in case the call is not proved
     */
    private List<String> execute(Call call, CodeSpec module, SymbolicMachine machine) {
        Executor executor = new Executor(source, machine);
        Bridge bridge = new Bridge(source, machine, module, executor.origins);
        Contracts contracts = new Contracts(executor, bridge, plan.contracts());
        executor.invariants = loop -> {
            String name = plan.loops().isEmpty() ? "" : loop.site.loopName();
            String formula = plan.loops().get(name);
            return formula == null ? null : GivenInvariant.of(loop, bridge, plan.operatorOf(name), formula);
        };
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
            List<String> cause =
                    List.of(call.method() + ": RaftCode.tla cannot describe a value of this call: " + e.getMessage());
            Refusal.throwFor(Lists.join(cause, executor.origins.undescribed(plan.anything())));
        }
        return Lists.join(executor.origins.undescribed(plan.anything()), List.copyOf(executor.origins.remarks));
    }

    /**
     * The clauses that are assumed before a call: its {@code Given} precondition, and the facts named in {@code uses}.
     */
    List<Term> given(Call call, List<String> uses, CodeSpec module) {
        List<Term> given = new ArrayList<>(Query.prepared(module.optional(call.name() + "Given")));
        for (String use : uses) {
            if (!facts.contains(use)) {
                throw new Refusal("proof/RaftCode.json: " + call.name() + " uses " + use + ", which is not proved");
            }
            boolean isAssumption = spec.tree.assumptions().contains(use);
            given.addAll(
                    Query.prepared(isAssumption ? spec.assumption(use, module.tla()) : module.formula(use, List.of())));
        }
        return given;
    }

    private List<Goal> goals(Call call, int number) {
        CodeSpec module = new CodeSpec(spec.tree, spec.state());
        SymbolicMachine machine = new SymbolicMachine(new Values(module.tla()));
        List<String> notes = execute(call, module, machine);
        boolean isContract = plan.contracts().contains(call);
        List<String> uses = new ArrayList<>(isContract ? call.uses() : Lists.join(plan.uses(), call.uses()));
        if (call.name().equals("Restart")) {
            // Restart creates the objects and establishes Kept, so its proof must not assume Kept.
            uses.removeIf("Kept"::equals);
        }
        Term policy = module.optional(policy());
        Predicate<Term> isPolicyVariable = part -> part instanceof Term.Apply apply
                && spec.variables().containsKey(apply.function())
                && Term.contains(policy, part::equals);
        Premises premises = new Premises(Lists.join(given(call, uses, module), Query.prepared(policy)), machine.facts);
        Theory theory = spec.theory(servers);
        for (String function : call.omits()) {
            theory.axioms().removeIf(axiom -> Term.contains(axiom, part -> Term.applies(part, function)));
        }

        List<Goal> all = new ArrayList<>();
        Set<Term> done = new HashSet<>();
        // A vacuity check: if the call could never return, any claim about its result would be provable.
        Check returns =
                new Check(call.method(), "the call can return", Term.FALSE, machine.facts.size(), 0, List.of(), false);
        for (Check check : Lists.join(machine.checks, List.of(returns))) {
            boolean isLast = check.equals(returns);
            for (Term goal : check.isWhole() ? List.of(check.goal()) : NormalForm.clauses(check.goal())) {
                if (done.add(goal) || isLast) {
                    Query query = new Query(module.tla().symbols, theory);
                    (isContract ? call.omits() : plan.closed()).forEach(query::hide);
                    premises.addTo(query, check, isContract || isLast || Premises.hasLargeNumber(goal));
                    query.addNegation(goal);
                    Obligation obligation = new Obligation(
                            isLast ? Obligation.CONSISTENT : call.name(),
                            new Situation.Step("Java", number),
                            List.of(call.method(), check.place() + ": " + check.what()),
                            all.size() + 1,
                            uses,
                            query.text(spec.kinds));
                    all.add(new Goal(obligation, check.details(), notes, Term.contains(goal, isPolicyVariable)));
                }
            }
        }
        return all;
    }
}
