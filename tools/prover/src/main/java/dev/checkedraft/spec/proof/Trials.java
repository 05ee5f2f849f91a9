package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.Definedness;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.SemanticNode;

/**
 * Generates the obligations that a claim would have with a different plan entry, for {@link PlanSearch} and
 * {@link Diagnosis}. They never decide a verdict: only {@link Proof#obligations} does.
 */
final class Trials {
    final Claims known;
    final TranslatedSpec spec;
    private final PlanExpressions expressions;
    private final List<ActionPath> steps;

    Trials(Claims known, PlanExpressions expressions, TranslatedSpec spec) {
        this.known = known;
        this.expressions = expressions;
        this.spec = spec;
        this.steps = spec.steps(known.relation());
    }

    List<String> actions() {
        return steps.stream()
                .filter(step -> !step.isUndefined())
                .map(ActionPath::action)
                .distinct()
                .toList();
    }

    /**
     * The obligations of an entry for some actions, without those of the initial state.
     *
     * @param servers the number of servers; 0 for any
     */
    List<Obligation> of(Claim entry, Predicate<String> actions, int servers) {
        return of(known.with(entry), entry.name(), actions, servers);
    }

    List<Obligation> of(Refinement entry, Predicate<String> actions, int servers) {
        return of(known.with(entry), entry.name(), actions, servers);
    }

    private List<Obligation> of(Claims trial, String name, Predicate<String> actions, int servers) {
        return new Obligations(trial, expressions, spec, spec.theory(servers), steps, name::equals, true)
                .ofClaims(situation -> actions.test(situation.name()));
    }

    /**
     * Translates a claim's well-definedness condition, only to reject unsupported constructs. The condition can contain
     * subexpressions that the claim's own translation drops.
     */
    void translateDefinedness(Claim claim) {
        Definedness definedness = new Definedness(spec.states(), known.plan().total());
        TemporalFormula.of(spec.tree.definition(claim.name()).getBody())
                .parts()
                .forEach(part -> definedness.ofWhole(part.node(), part.env()));
    }

    /**
     * The state claims that a claim's proof may assume in the pre-state: all of them, or only the earlier ones if the
     * claim is a consequence.
     */
    List<String> factsBefore(String name, @Nullable Sort sort) {
        return (sort == Sort.CONSEQUENCE ? earlier(name) : known.all())
                .stream()
                        .filter(claim -> claim.sort() != Sort.STEP && known.mayUse(name, claim.name()))
                        .map(Claim::name)
                        .toList();
    }

    /**
     * The facts about a step that a claim's proof may assume: the earlier step claims, and the earlier state claims
     * with a prime.
     */
    List<String> factsOfStep(String name) {
        return earlier(name).stream()
                .filter(claim -> known.mayUse(name, claim.name()))
                .map(claim -> claim.name() + (claim.sort() == Sort.STEP ? "" : "'"))
                .toList();
    }

    /**
     * The given facts that use no closed operator. A plan closes the operators whose definitions slow the solver down.
     */
    List<String> withoutClosed(List<String> facts) {
        return facts.stream()
                .filter(fact -> !Nodes.uses(
                        spec.tree.definition(Claims.stateOf(fact)), known.plan().closed()))
                .toList();
    }

    /**
     * Selects the facts that are related to a claim: the type invariants, the facts that read no variable, and the
     * facts that share a variable with the claim and read at most {@code mostOthers} other variables.
     */
    List<String> related(String claim, List<String> facts, int mostOthers) {
        Set<String> own = variables(claim);
        List<String> related = new ArrayList<>();
        for (String fact : facts) {
            Set<String> others = variables(Claims.stateOf(fact));
            if (known.plan().kinds().contains(fact)
                    || others.isEmpty()
                    || (others.removeAll(own) && others.size() <= mostOthers)) {
                related.add(fact);
            }
        }
        return related;
    }

    /** The variables that a claim reads, apart from the subscript of {@code [][A]_v}. */
    Set<String> variables(String claim) {
        SemanticNode body = spec.tree.definition(claim).getBody();
        Stream<SemanticNode> parts = known.isStep(claim)
                ? TemporalFormula.of(body).always().stream().map(TemporalFormula.Part::node)
                : Stream.of(body);
        return parts.map(part -> Nodes.operator(part).equals("$SquareAct") ? Nodes.arguments(part)[0] : part)
                .flatMap(part -> ((LevelNode) part).getAllParams().stream())
                .filter(symbol -> symbol.getKind() == ASTConstants.VariableDeclKind)
                .map(symbol -> symbol.getName().toString())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private List<Claim> earlier(String name) {
        return known.all().stream()
                .takeWhile(claim -> !claim.name().equals(name))
                .toList();
    }
}
