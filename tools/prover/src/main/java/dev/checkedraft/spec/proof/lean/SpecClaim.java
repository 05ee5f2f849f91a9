package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.syntax.Nodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tla2sany.semantic.ModuleNode;

/** A claim whose Lean statement is generated from the THEOREMs of TLA+ modules. */
public abstract class SpecClaim implements LeanClaim {
    /** The THEOREMs of Raft.tla, RaftMembership.tla and their property modules. */
    public static final SpecClaim RAFT = new RaftClaim();

    /** The THEOREMs of ClusterProperties.tla, and linearizability as {@code Trusted/Linearizable.lean} defines it. */
    public static final SpecClaim CLUSTER = new ClusterClaim();

    /**
     * The modules whose THEOREMs are left out of the cluster's claim. The cluster uses their operators, but their
     * THEOREMs are about other specs.
     */
    private static final List<String> OTHER_SPECS =
            List.of("Raft", "RaftProperties", "RaftMembership", "AnyRaftProperties");

    /** The module to parse, which uses all other modules of the claim. */
    final String root;

    private final String name;
    private final String meaning;
    private final String proofModule;
    private final String typesFile;

    private SpecClaim(String name, String meaning, String root, String proofModule, String typesFile) {
        this.name = name;
        this.meaning = meaning;
        this.root = root;
        this.proofModule = proofModule;
        this.typesFile = typesFile;
    }

    /** Adds this claim's theorems to the printer. Returns extra report lines to show after the THEOREMs. */
    abstract List<String> demand(Printer printer, List<ModuleNode> modules, Types types) throws IOException;

    @Override
    public String name() {
        return name;
    }

    @Override
    public String meaning() {
        return meaning;
    }

    @Override
    public String proofModule() {
        return proofModule;
    }

    @Override
    public Statement state(Path spec, Path proofs) throws IOException {
        Types types = types(proofs);
        Printer printer = new Printer(types);
        List<String> notes = demand(printer, Printer.read(spec, root), types);
        SourceText sources = new SourceText(List.of(spec));
        List<String> lines = new ArrayList<>();
        printer.theorems().forEach(theorem -> lines.addAll(theorem.lines(sources)));
        lines.addAll(notes);
        Map<String, String> printed = Map.of("Printed/Types.lean", types.print(), "Printed/Spec.lean", printer.text());
        return new Statement(printed, "Printed.Spec", "Tla.Claim", lines);
    }

    /** The text of {@code Printed/Types.lean}, for another proof that reuses this one's lemmas. */
    public String printTypes(Path proofs) throws IOException {
        return types(proofs).print();
    }

    Types types(Path proofs) throws IOException {
        try {
            return new Types(Files.readAllLines(proofs.resolve(typesFile)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()).replace("types.txt", typesFile), e);
        }
    }

    private static final class RaftClaim extends SpecClaim {
        RaftClaim() {
            super("Raft", "Raft.tla and RaftMembership.tla are safe", "RaftMembershipProperties", "Proof", "types.txt");
        }

        @Override
        List<String> demand(Printer printer, List<ModuleNode> modules, Types types) throws IOException {
            modules.forEach(printer::demand);
            for (String module : List.of("Raft", "RaftProperties", "RaftMembership", root)) {
                if (printer.theorems().stream()
                        .noneMatch(theorem -> theorem.place().module().equals(module))) {
                    throw new IOException(module + ".tla: expected a THEOREM that says what is to be proved");
                }
            }
            return List.of();
        }
    }

    private static final class ClusterClaim extends SpecClaim {
        ClusterClaim() {
            super(
                    "Cluster",
                    "Cluster.tla is linearizable",
                    "ClusterProperties",
                    "ClusterProof",
                    "ClusterProof/types.txt");
        }

        @Override
        List<String> demand(Printer printer, List<ModuleNode> modules, Types types) throws IOException {
            modules.stream()
                    .filter(module -> !OTHER_SPECS.contains(module.getName().toString()))
                    .forEach(printer::demand);
            printer.demandLinearizable(root + "!Linearizability");
            // A variable in types.txt that the spec lacks could change freely, so that any step would count as changing
            // the state.
            Set<String> spare = new TreeSet<>(types.of("variable").keySet());
            Nodes.variables(modules.getLast()).forEach(spare::remove);
            if (!spare.isEmpty()) {
                throw new IOException("ClusterProof/types.txt: remove " + spare + ", which the spec does not declare");
            }
            return List.of(
                    "Herlihy and Wing's definition, in lean/Trusted/Linearizable.lean",
                    "  claims: it follows from Spec, and also from the properties in THEOREM Linearizability alone",
                    "not part of this claim: the THEOREMs in " + String.join(", ", OTHER_SPECS));
        }
    }
}
