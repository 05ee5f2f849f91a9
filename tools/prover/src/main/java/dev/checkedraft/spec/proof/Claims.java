package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Base;
import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.syntax.ParsedModules;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;

/**
 * The claims that a proof may use: those in its plan, and those that it inherits from a base plan. Reading a plan also
 * checks that no claim's proof is circular.
 */
final class Claims {
    private final Path file;
    private final Plan plan;
    /** The base plan, if this plan's module EXTENDS the base's module; otherwise null. */
    private final @Nullable Plan extended;
    /** The base plan, if this plan's module has an INSTANCE of the base's module; otherwise null. */
    private final @Nullable Plan instantiated;
    /** The inherited claims, by their names in this plan's module. */
    private final Map<String, Claim> inheritedClaims;
    /**
     * For each step claim that is inherited through EXTENDS, the next-state relation for which it was proved. The claim
     * may be used only for steps of that relation.
     */
    private final Map<String, String> provedForRelation;

    /** The ASSUMEs under which the inherited claims are proved, by their names in the base plan's module. */
    private final List<String> inheritedAssumptions;

    /** The names of the claims whose entries have no sort, and are left to {@link PlanSearch}. */
    private final Set<String> unplanned;

    /** The operators and assumptions that the inherited plans refer to, by their names in this plan's module. */
    private final List<String> inheritedNames;

    private Claims(Claims other, Plan plan) {
        this.inheritedNames = other.inheritedNames;
        this.file = other.file;
        this.plan = plan;
        this.extended = other.extended;
        this.instantiated = other.instantiated;
        this.inheritedClaims = other.inheritedClaims;
        this.provedForRelation = other.provedForRelation;
        this.inheritedAssumptions = other.inheritedAssumptions;
        this.unplanned = other.unplanned;
    }

    private Claims(
            Path file,
            Plan own,
            @Nullable Claims inherited,
            Map<String, Claim> inheritedClaims,
            Map<String, String> provedForRelation,
            Set<String> unplanned) {
        this.file = file;
        this.unplanned = unplanned;
        this.inheritedAssumptions = inherited == null ? List.of() : inherited.assumed();
        this.inheritedNames = inherited == null
                ? List.of()
                : inherited.names().stream()
                        .map(own.inherits().get(0).as()::concat)
                        .toList();
        Plan base = inherited == null ? null : inherited.plan;
        boolean isExtension = own.inherits().stream().anyMatch(from -> from.as().isEmpty());
        this.extended = isExtension ? base : null;
        this.instantiated = isExtension ? null : base;
        this.plan = extended == null ? own : own.with(extended);
        this.inheritedClaims = inheritedClaims;
        this.provedForRelation = provedForRelation;
    }

    /**
     * Reads a plan, and those that it builds on.
     *
     * @throws IOException if a file cannot be read, or a proof uses a claim that is not proved before it; the message is
     *     one line with the location
     */
    static Claims read(Path folder, String name) throws IOException {
        return read(folder, name, new ParsedModules(folder.resolveSibling("")));
    }

    static Claims read(Path folder, String name, ParsedModules modules) throws IOException {
        Path file = folder.resolve(name + ".json");
        return of(folder, file, Plan.read(file), modules);
    }

    static Claims readWithoutRefinements(Path folder, String name, ParsedModules modules) throws IOException {
        Path file = folder.resolve(name + ".json");
        Plan written = Plan.read(file);
        return of(folder, file, written.with(List.of(), written.claims()), modules);
    }

    private static Claims of(Path folder, Path file, Plan written, ParsedModules modules) throws IOException {
        checkNames(file, written);
        Set<String> unplanned = new HashSet<>();
        written.claims().stream().filter(claim -> claim.sort() == null).forEach(claim -> unplanned.add(claim.name()));
        Plan own = unplanned.isEmpty() ? written : withSorts(written, modules.tree(written.root()));
        if (own.inherits().size() > 1) {
            throw new IOException(file + ": \"inherits\" lists more than one proof plan");
        }
        Claims base = null;
        Map<String, Claim> inheritedClaims = new LinkedHashMap<>();
        Map<String, String> provedForRelation = new HashMap<>();
        for (Base from : own.inherits()) {
            if (!from.plan().matches("\\w+Induction")) {
                // Commands prove only plans with such names, so any other plan would be inherited without being proved.
                throw new IOException(
                        file + ": \"inherits\" lists " + from.plan() + ", expected a name like RaftInduction");
            }
            Claims other = read(folder, from.plan());
            boolean hasHistory = !other.plan.history().isEmpty();
            if (hasHistory && !own.onlyAddsClaimsTo(other.plan)) {
                // The base's claims depend on history updates that are not part of its next-state relation.
                throw new IOException(
                        file + ": cannot inherit from " + from.plan() + ", which declares history variables,"
                                + " unless it extends that module, repeats its \"init\", \"next\" and \"history\", and only adds claims");
            }
            base = other;
            for (Claim claim : other.all()) {
                boolean holdsForAllSteps = hasHistory && !other.provedForRelation.containsKey(claim.name());
                if (from.as().isEmpty() && claim.sort() == Sort.STEP && !holdsForAllSteps) {
                    provedForRelation.put(
                            claim.name(), other.provedForRelation.getOrDefault(claim.name(), other.plan.next()));
                }
                // Through an INSTANCE, skip a step claim that holds for only some of the base's steps.
                if (from.as().isEmpty() || !other.provedForRelation.containsKey(claim.name())) {
                    inheritedClaims.put(from.as() + claim.name(), claim.in(from.as()));
                }
            }
        }
        Claims claims = new Claims(file, own, base, inheritedClaims, provedForRelation, unplanned);
        claims.check();
        return claims;
    }

    private static void checkNames(Path file, Plan plan) throws IOException {
        if (!plan.root().matches("\\w+")) {
            throw new IOException(file + ": expected a module name, found " + plan.root());
        }
        List<String> names = new ArrayList<>(List.of(plan.init()));
        plan.claims().forEach(claim -> names.add(claim.name()));
        plan.refinements().forEach(refinement -> names.add(refinement.name()));
        if (names.contains(Obligation.CONSISTENT)) {
            // An obligation with this name passes if the solver finds no proof.
            throw new IOException(file + ": the name " + Obligation.CONSISTENT + " is reserved: choose another");
        }
    }

    /** Fills in the missing sorts: a state predicate becomes an invariant, and any other formula a step claim. */
    private static Plan withSorts(Plan plan, SpecTree tree) {
        List<Claim> claims = new ArrayList<>();
        for (Claim claim : plan.claims()) {
            boolean isStatePredicate = TemporalFormula.mismatch(tree.definition(claim.name()), Sort.INVARIANT) == null;
            claims.add(claim.sort() != null ? claim : claim.as(isStatePredicate ? Sort.INVARIANT : Sort.STEP));
        }
        return plan.with(plan.refinements(), claims);
    }

    /** The claims whose entries are left to {@link PlanSearch}. */
    List<Claim> unplanned() {
        return plan.claims().stream()
                .filter(claim -> unplanned.contains(claim.name()))
                .toList();
    }

    /**
     * Whether a search may use a fact, primed or not. A large plan restricts the choice with {@code offered}, because
     * too many facts overwhelm the solver.
     */
    boolean offers(String fact) {
        return offers(fact, plan.retry());
    }

    boolean offers(String fact, long retry) {
        if (plan.retryOf(fact) > 0) {
            return plan.retryOf(fact) <= retry;
        }
        return plan.offered().isEmpty() || plan.offered().contains(stateOf(fact)) || unplanned.contains(stateOf(fact));
    }

    /**
     * The names of the extended plan's own claims, if that plan itself inherits from another; otherwise empty. These
     * are typically lemmas added on top of a safety proof.
     */
    List<String> lastAdded() {
        return extended == null || extended.inherits().isEmpty()
                ? List.of()
                : extended.claims().stream().map(Claim::name).toList();
    }

    /** A copy in which {@code entry} replaces the claim of the same name. The new plan is checked for circular uses. */
    Claims with(Claim entry) {
        List<Claim> claims = new ArrayList<>(plan.claims());
        claims.replaceAll(claim -> claim.name().equals(entry.name()) ? entry : claim);
        return checked(plan.with(plan.refinements(), claims));
    }

    Claims with(Workbench.Keys keys) {
        return new Claims(this, plan.with(keys));
    }

    Claims with(Refinement entry) {
        return checked(plan.with(List.of(entry), plan.claims()));
    }

    private Claims checked(Plan other) {
        Claims claims = new Claims(this, other);
        try {
            claims.check();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return claims;
    }

    /** The plan, merged with the settings of the plan that it extends. */
    Plan plan() {
        return plan;
    }

    /** All claims, with the inherited ones first. */
    List<Claim> all() {
        return Lists.join(List.copyOf(inheritedClaims.values()), plan.claims());
    }

    /**
     * Whether this plan extends a base plan that has the {@code history} key, and so must have exactly the base's
     * steps. The base's proof already shows that those steps are well-typed and well-defined.
     */
    boolean sharesSteps() {
        return extended != null && !extended.history().isEmpty();
    }

    /** The next-state relation for which the claims are proved. */
    ActionPath.Relation relation() {
        String known = extended == null ? "" : extended.next();
        return new ActionPath.Relation(plan.next(), plan.actions(), known, plan.history());
    }

    /**
     * The names of the ASSUMEs on which the claims depend. If claims are inherited through a refinement, this includes
     * the refinement's assumptions.
     */
    List<String> assumed() {
        List<String> names = new ArrayList<>(plan.assumptions());
        if (instantiated == null) {
            names.addAll(inheritedAssumptions);
        } else {
            plan.refinements().forEach(refinement -> names.addAll(refinement.assumptions()));
        }
        return names.stream().distinct().toList();
    }

    /** Checks that each inherited claim means in this module what it meant in the base plan's proof. */
    void checkInherited(SpecTree tree) {
        if (!extended().isEmpty() && tree.variables(extended()).isEmpty()) {
            throw new UntranslatableException(file + ": " + plan.root() + " does not extend " + extended());
        }
        if (sharesSteps() && !tree.variables(extended()).containsAll(tree.variables())) {
            throw new UntranslatableException(file + ": " + plan.root() + " must not add variables to " + extended()
                    + ", whose proof declares history variables");
        }
        Plan base = instantiated;
        if (base != null) {
            ProofModules.checkInstance(tree, instance(), base);
        }
        // Require each inherited claim to be visible here. A later proof could otherwise redefine a LOCAL one.
        inheritedClaims.keySet().forEach(tree::definition);
    }

    /**
     * The instantiated module's ASSUMEs, which this proof must prove before it can inherit claims. Empty if there is no
     * such instance.
     */
    List<String> assumptions() {
        return instantiated == null
                ? List.of()
                : inheritedAssumptions.stream().map(name -> instance() + name).toList();
    }

    /**
     * The extended plan's initial predicate, which this plan's initial states must be proved to satisfy. Empty if there
     * is no extended plan, or this plan {@link #sharesSteps}.
     */
    List<String> initial() {
        return extended == null || sharesSteps() ? List.of() : List.of(extended.init());
    }

    /** The module of the base plan that this plan extends; "" if there is none. */
    String extended() {
        return extended == null ? "" : extended.root();
    }

    /** The operators and assumptions that this plan and the inherited plans refer to by name. */
    List<String> names() {
        return Lists.join(inheritedNames, List.copyOf(plan.names()));
    }

    /** The prefix of the inherited claims' names, such as {@code Any!}; "" if they have none. */
    String instance() {
        return plan.inherits().stream().map(Base::as).findFirst().orElse("");
    }

    /**
     * Checks that a step preserves the claims that are inherited through EXTENDS. It must be a step of the base's
     * next-state relation, or leave all of the base's variables unchanged.
     */
    void check(ActionPath step, SpecTree tree) {
        if (extended == null) {
            return;
        }
        String history = step.action() + "History";
        if (sharesSteps()) {
            if (tree.defines(history) != tree.of(extended()).defines(history)) {
                throw new UntranslatableException(file + ": " + history
                        + " would change the inherited steps: define it in " + extended() + ", without LOCAL");
            }
            return;
        }
        List<String> variables = tree.variables(extended.root());
        if (!step.isKnown() && !step.leaves(variables)) {
            throw new UntranslatableException(file + ": " + step.action() + " is not an action of " + extended.next()
                    + ", but does not explicitly leave all variables of " + extended.root() + " unchanged");
        }
    }

    /**
     * Removes from {@code help} the inherited step claims that were proved for a relation that this step does not take.
     */
    Help of(ActionPath step, Help help) {
        List<String> uses = help.uses().stream()
                .filter(use -> !provedForRelation.containsKey(use) || step.passed.contains(provedForRelation.get(use)))
                .toList();
        return help.using(uses);
    }

    /**
     * The facts that may be assumed when proving that a formula about two states is well-defined. Inherited step claims
     * are left out unless this plan {@link #sharesSteps}, because it may have steps that they do not cover.
     */
    List<String> definedInStep() {
        return Lists.join(plan.defined(), withoutInheritedStepClaims(plan.definedAfter()));
    }

    /**
     * The facts for proving that a step's guards are well-defined, including those that an instantiated plan uses for
     * its own actions.
     */
    List<String> forGuards() {
        return withInherited(plan.defined(), Plan::defined);
    }

    /**
     * The facts for proving that a step's new values are well-defined. They hold only if all of the step's guards do.
     */
    List<String> forEffects() {
        return withInherited(definedInStep(), base -> Lists.join(base.defined(), base.definedAfter()));
    }

    private List<String> withInherited(List<String> own, Function<Plan, List<String>> ofBase) {
        List<String> inherited = instantiated == null ? List.of() : ofBase.apply(instantiated);
        return Stream.concat(own.stream(), inherited.stream().map(use -> instance() + use))
                .filter(use -> find(stateOf(use)) != null)
                .distinct()
                .toList();
    }

    /** The expressions that the inherited instance substitutes for its module's variables and constants. */
    List<SemanticNode> substitutes(SpecTree tree) {
        Plan base = instantiated;
        return base != null && tree.definition(instance() + base.next()).getBody() instanceof SubstInNode body
                ? Stream.of(body.getSubsts()).<SemanticNode>map(Subst::getExpr).toList()
                : List.of();
    }

    /**
     * Whether this is an inherited step claim that the base has proved well-defined and true for exactly this plan's
     * steps.
     */
    boolean isInheritedForAllSteps(String name) {
        return sharesSteps()
                && inheritedClaims.containsKey(name)
                && isStep(name)
                && !provedForRelation.containsKey(name);
    }

    /**
     * The reserved step lemmas in {@code definedAfter} that the base has proved well-defined and true for a relation that all
     * of these steps take. For example, one shows that {@code log'[i][k]} is defined if k is committed.
     */
    List<String> reservedFor(List<ActionPath> steps) {
        return plan.definedAfter().stream()
                .filter(use -> plan.retryOf(use) > 0 && provedForRelation.containsKey(use))
                .filter(use ->
                        steps.stream().allMatch(step -> step.passed.contains(provedForRelation.getOrDefault(use, ""))))
                .toList();
    }

    private List<String> withoutInheritedStepClaims(List<String> uses) {
        return uses.stream()
                .filter(use -> !inheritedClaims.containsKey(use) || !isStep(use) || isInheritedForAllSteps(use))
                .toList();
    }

    /** The own or inherited claim with this name; null if there is none. */
    @Nullable
    Claim find(String name) {
        Claim inherited = inheritedClaims.get(name);
        if (inherited != null) {
            return inherited;
        }
        return plan.claims().stream()
                .filter(claim -> claim.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    boolean isStep(String name) {
        Claim claim = find(name);
        return claim != null && claim.sort() == Sort.STEP;
    }

    static String stateOf(String use) {
        return use.endsWith("'") ? use.substring(0, use.length() - 1) : use;
    }

    @Override
    public String toString() {
        return file.toString();
    }

    /**
     * Checks that the plan refers only to claims of the right sorts, and that no proof is circular. An invariant or
     * step claim may use any claim about the pre-state, which is the induction hypothesis. Any other use must name an
     * earlier claim.
     */
    private void check() throws IOException {
        Set<String> states = new HashSet<>();
        Set<String> steps = new HashSet<>();
        Set<String> proved = new HashSet<>(inheritedClaims.keySet());
        all().forEach(claim -> (claim.sort() == Sort.STEP ? steps : states).add(claim.name()));
        List<String> defined = new ArrayList<>(plan.unreachable());
        defined.addAll(plan.defined());
        plan.definedAfter().stream().filter(use -> !steps.contains(use)).forEach(use -> defined.add(stateOf(use)));
        if (!states.containsAll(defined)) {
            throw new IOException(file + ": \"unreachable\" and \"defined\" may only use invariants and consequences");
        }
        for (String fact : plan.offered()) {
            if (find(fact) == null) {
                throw new IOException(file + ": \"offered\" lists " + fact + ", which is not a claim");
            }
        }
        List<String> basic = new ArrayList<>(Lists.join(plan.kinds(), defined));
        basic.addAll(plan.definedAfter());
        plan.refinements().forEach(refinement -> basic.addAll(refinement.uses()));
        for (List<String> group : plan.reserved()) {
            if (group.stream().anyMatch(fact -> find(fact) == null)
                    || basic.stream().anyMatch(fact -> plan.retryOf(fact) > plan.retry())) {
                throw new IOException(file + ": \"reserved\" may only list claims that nothing but other claims uses");
            }
        }
        for (String kind : plan.kinds()) {
            Claim claim = find(kind);
            if (claim == null || claim.sort() != Sort.INVARIANT) {
                throw new IOException(file + ": \"kinds\" lists " + kind + ", which is not an invariant");
            }
        }
        for (Claim claim : plan.claims()) {
            for (String use : claim.allUses()) {
                boolean primed = use.endsWith("'");
                String name = stateOf(use);
                boolean known = states.contains(name) || (!primed && steps.contains(name));
                boolean ofStep = primed || steps.contains(name);
                if (known && ofStep && claim.sort() == Sort.CONSEQUENCE) {
                    // A consequence must hold in every state, even in one that has no successor.
                    throw new IOException(file + ": " + claim.name() + " is a state predicate, but uses " + use
                            + ", which is an action formula");
                }
                if (!mayUse(claim.name(), use)) {
                    // After an edit, a lemma is checked only when a retry needs it.
                    throw new IOException(file + ": " + claim.name() + " uses " + use + ", which is reserved");
                }
                boolean early = (!ofStep && claim.sort() != Sort.CONSEQUENCE) || proved.contains(name);
                if (!known || !early) {
                    throw new IOException(file + ": " + claim.name() + " uses " + use + ", which is "
                            + (known ? "not proved before it" : "not a claim"));
                }
            }
            if (!proved.add(claim.name())) {
                throw new IOException(file + ": duplicate claim name " + claim.name());
            }
        }
        if (instantiated != null) {
            String init = instance() + instantiated.init();
            String next = instance() + instantiated.next();
            if (plan.refinements().stream()
                    .noneMatch(one -> one.init().equals(init) && one.next().equals(next))) {
                throw new IOException(file + ": no refinement has init " + init + " and next " + next
                        + ", so nothing can be inherited from that proof");
            }
        }
        for (Refinement refinement : plan.refinements()) {
            for (String use : refinement.uses()) {
                boolean early = !use.endsWith("'") && states.contains(use);
                if (!states.contains(stateOf(use))
                        || (!early && !plan.inherits().isEmpty())) {
                    throw new IOException(file + ": " + refinement.name() + " uses " + use
                            + ", which is not a claim about the pre-state");
                }
            }
        }
    }

    /** Whether a fact is not reserved for a later retry than the claim. */
    boolean mayUse(String claim, String fact) {
        return plan.retryOf(fact) <= Math.max(plan.retryOf(claim), plan.retry());
    }
}
