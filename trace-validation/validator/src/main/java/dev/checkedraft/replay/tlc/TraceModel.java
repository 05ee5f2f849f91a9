package dev.checkedraft.replay.tlc;

import static dev.checkedraft.replay.tlc.TraceSpec.MEMBERS;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.proof.syntax.TlaText;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.trace.Membership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tlc2.tool.impl.ReplayTool;
import tlc2.tool.impl.Tool;
import util.FilenameToStream;
import util.ToolIO;

/** RaftTrace.tla and its configuration for one cluster, as TLC loads them. */
public final class TraceModel {
    private final TraceSpec spec;
    private final SpecText text;
    private final List<String> servers;
    private final Membership membership;
    private final boolean isFixed;

    TraceModel(TraceSpec spec, List<String> servers, Membership membership, boolean isFixed) {
        this.spec = spec;
        this.text = spec.substitutes().spec();
        this.servers = servers;
        this.membership = membership;
        this.isFixed = isFixed;
    }

    /**
     * Writes RaftTrace.tla and the modules it needs to a directory, unchanged.
     *
     * @return the configuration of RaftTrace.tla, without any substitute
     */
    public String writeModules(Path folder) throws IOException {
        text.write("RaftTrace", folder);
        return config();
    }

    /** Loads the model into the validator's evaluator. */
    public ReplayTool load() {
        ReplayTool tool = load((folder, resolver) -> new ReplayTool(folder, "RaftTrace", "RaftTrace", resolver));
        TraceConstants.bind(tool);
        if (spec.needsInterpreter(isFixed)) {
            tool.storeConfigurationsAs(Entries::configurationOf);
        } else if (!isFixed) {
            tool.overrideMembershipOperators();
        }
        return tool;
    }

    /**
     * Loads the model into any of TLC's evaluators.
     *
     * @param make creates a TLC tool from the directory with the modules and RaftTrace.cfg, and a resolver for it
     */
    public <T extends Tool> T load(BiFunction<String, FilenameToStream, T> make) {
        String config = config() + (isFixed ? "" : text.read(MEMBERS + ".cfg")) + commitRule();
        ToolIO.setMode(ToolIO.TOOL);
        try {
            Path folder = Cleanup.temporaryDirectory("trace-spec");
            try {
                // All evaluators use the same modules, so that TLC numbers their variables in the same way.
                text.write(MEMBERS, folder);
                Files.writeString(folder.resolve("RaftTrace.tla"), withMembers(trace()));
                Files.writeString(folder.resolve("RaftTrace.cfg"), config);
                return make.apply(folder.toString(), new ModuleResolver(folder));
            } catch (RuntimeException e) {
                // TLC does not say why it cannot parse a module. This throws SANY's error, with its file and line.
                text.module(MEMBERS);
                throw e;
            } finally {
                Cleanup.delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The configuration line that replaces LeaderCommit with an equivalent that is faster on long logs; empty if an
     * edit may have broken that equivalence.
     */
    private String commitRule() {
        if (!spec.substitutes().isValid(isFixed ? "commit-rule" : "membership-commit-rule")) {
            return "";
        }
        return "\nCONSTANT LeaderCommit <- "
                + (isFixed ? "LeaderCommitByMatch" : "[RaftMembership] MemberLeaderCommit");
    }

    /**
     * RaftTrace.tla, followed by the definitions of the module that extends it. They must be one module, because TLC
     * numbers the variables once for all evaluators, and the numbers depend on the root module.
     */
    private String withMembers(String trace) {
        String members = text.read(MEMBERS + ".tla");
        int from = find("EXTENDS\\s+RaftTrace\\b", TlaText.code(members)).end();
        return trace.substring(0, find("====", TlaText.code(trace)).start()) + members.substring(from);
    }

    private static MatchResult find(String pattern, String code) {
        return Pattern.compile(pattern)
                .matcher(code)
                .results()
                .findFirst()
                .orElseThrow(() -> new NotEvaluated("the RaftTrace modules have no text that matches " + pattern
                        + ", which the validator replaces: restore it"));
    }

    /** Replaces the first match outside of comments. */
    private static String replace(String text, String pattern, String replacement) {
        MatchResult match = find(pattern, TlaText.code(text));
        return text.substring(0, match.start()) + replacement + text.substring(match.end());
    }

    /** RaftTrace.cfg for the servers. Their names cannot contain a quotation mark: see {@code TraceHeader}. */
    private String config() {
        String initial =
                membership.voters().sets().stream().map(TraceModel::set).collect(Collectors.joining(", "));
        return ModelConfig.parse("RaftTrace.cfg", text.read("RaftTrace.cfg"))
                .with("Server = " + set(servers))
                .with("Initial = {" + initial + "}")
                .with("OnAppend = " + (membership.onAppend() ? "TRUE" : "FALSE"))
                .text();
    }

    private static String set(List<String> servers) {
        return servers.stream().map(name -> "\"" + name + "\"").collect(Collectors.joining(", ", "{", "}"));
    }

    /** The text of RaftTrace.tla, with the cluster's quorum sizes in ElectionQuorum and CommitQuorum. */
    private String trace() {
        String election = sizes(size -> membership.quorums(size).election());
        String commit = sizes(size -> membership.quorums(size).commit());
        String trace = replace(
                text.read("RaftTrace.tla"), "ElectionQuorum\\s*==\\s*<<[^>]*>>", "ElectionQuorum == " + election);
        return replace(trace, "CommitQuorum\\s*==\\s*<<[^>]*>>", "CommitQuorum == " + commit);
    }

    /** A TLA+ sequence of the quorum sizes for each possible number of voters, from 1. */
    private String sizes(IntUnaryOperator quorum) {
        return IntStream.rangeClosed(1, servers.size())
                .map(quorum)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(", ", "<<", ">>"));
    }
}
