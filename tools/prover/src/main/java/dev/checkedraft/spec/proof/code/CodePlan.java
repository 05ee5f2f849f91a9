package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Lists;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The contents of proof/RaftCode.json: what is claimed about each public method of the core, and settings that help the
 * solver. Methods are named as by {@link Source#name}.
 *
 * @param named the TLA+ operators that get their own SMT symbols instead of being inlined
 * @param closed the named operators whose definitions the solver gets only in the proofs of contracts
 * @param whole the definitions that are proved as one obligation, because their conjuncts need the same case splits
 * @param uses the facts that the proof of every call may assume
 * @param contracts the methods that are proved once, after which their contracts replace their calls
 * @param observers methods without parameters whose results are treated as extra fields of a call's result
 * @param withinCalls the methods that are proved only as far as the proved calls use them
 * @param assumed the checksum of each piece of code whose behavior RaftCode.tla assumes, and of the code that it calls
 * @param parts the components of each public record in order, since RaftCode.tla names them but callers pass them by
 *     position; and the subtypes of each public sealed interface, each of which needs a call
 * @param notCovered the methods about which nothing is proved
 * @param policies the members of {@code Policies} in RaftCode.tla to try, in order; all calls assume the same policy
 * @param loops loop invariants that replace the guessed ones, by {@link Source#loopName}; see {@link GivenInvariant}
 * @param anything the fields that RaftCode.tla deliberately leaves unconstrained, so reports do not mention them
 */
record CodePlan(
        Set<String> named,
        List<String> closed,
        List<String> whole,
        List<String> uses,
        List<Call> contracts,
        List<Call> calls,
        List<String> observers,
        List<String> withinCalls,
        Map<String, String> assumed,
        Map<String, String> parts,
        List<String> notCovered,
        List<String> policies,
        Map<String, String> loops,
        List<String> anything) {
    /**
     * A method call to prove.
     *
     * @param name the prefix of the call's operators in RaftCode.tla, such as {@code Restart} for {@code RestartStep}
     * @param uses the facts that the proof may assume: proved invariants, ASSUMEs, and conjuncts of {@code Assumed}
     * @param omits functions whose axioms are withheld from the solver; in a contract, their definitions are withheld
     *     too
     */
    record Call(String name, String method, List<String> uses, List<String> omits) {}

    List<Call> contractsAndCalls() {
        return Lists.join(contracts, calls);
    }

    /** The name of the generated TLA+ operator whose body is the plan's invariant for this loop. */
    String operatorOf(String loop) {
        return "InvariantOfLoop" + List.copyOf(loops.keySet()).indexOf(loop);
    }

    /** The methods that are proved against RaftCode.tla: the calls, contracts and observers. */
    Set<String> proved() {
        return new TreeSet<>(Lists.join(
                observers, contractsAndCalls().stream().map(Call::method).toList()));
    }
}
