package dev.checkedraft.replay.tlc;

import static dev.checkedraft.replay.tlc.TraceSpec.MEMBERS;
import static dev.checkedraft.replay.tlc.TraceSpec.REPLAY;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.TlaText;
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

/** RaftTrace.tla, the modules that extend it and their configuration for one cluster, as TLC loads them. */
public final class TraceModel {
    /** The root module of every replay. TLC numbers the variables once for all evaluators, and the numbers depend on it. */
    public static final String ROOT = MEMBERS;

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
        return config("RaftTrace.cfg").text();
    }

    /** Loads the model into the validator's evaluator. */
    public ReplayTool load() {
        ReplayTool tool = load((folder, resolver) -> new ReplayTool(folder, ROOT, ROOT, resolver));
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
     * @param make creates a TLC tool from the directory with the modules and the configuration of {@link #ROOT}, and a resolver for it
     */
    public <T extends Tool> T load(BiFunction<String, FilenameToStream, T> make) {
        String config = replayConfig() + (isFixed ? "" : text.read(MEMBERS + ".cfg")) + commitRule();
        ToolIO.setMode(ToolIO.TOOL);
        try {
            Path folder = Cleanup.temporaryDirectory("trace-spec");
            try {
                text.write(ROOT, folder);
                Files.writeString(folder.resolve(REPLAY + ".tla"), withQuorums());
                Files.writeString(folder.resolve(ROOT + ".cfg"), config);
                return make.apply(folder.toString(), new SpecTree.InFolder(folder));
            } catch (RuntimeException e) {
                // TLC does not say why it cannot parse a module. This throws SANY's error, with its file and line.
                text.module(ROOT);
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

    /** Replaces the first match outside of comments. */
    private static String replace(String text, String pattern, String replacement) {
        MatchResult match = Pattern.compile(pattern)
                .matcher(TlaText.code(text))
                .results()
                .findFirst()
                .orElseThrow(() -> new NotEvaluated(REPLAY + ".tla has no text that matches " + pattern
                        + ", which the validator replaces: restore it"));
        return text.substring(0, match.start()) + replacement + text.substring(match.end());
    }

    /** A configuration file, with the servers. Their names cannot contain a quotation mark: see {@code TraceHeader}. */
    private ModelConfig config(String file) {
        return ModelConfig.parse(file, text.read(file)).with("Server = " + set(servers));
    }

    private String replayConfig() {
        String initial =
                membership.voters().sets().stream().map(TraceModel::set).collect(Collectors.joining(", "));
        return config(REPLAY + ".cfg")
                .with("Initial = {" + initial + "}")
                .with("OnAppend = " + (membership.onAppend() ? "TRUE" : "FALSE"))
                .text();
    }

    private static String set(List<String> servers) {
        return servers.stream().map(name -> "\"" + name + "\"").collect(Collectors.joining(", ", "{", "}"));
    }

    /** The text of RaftReplay.tla, with the cluster's quorum sizes in ElectionQuorum and CommitQuorum. */
    private String withQuorums() {
        String election = sizes(size -> membership.quorums(size).election());
        String commit = sizes(size -> membership.quorums(size).commit());
        String replay = replace(
                text.read(REPLAY + ".tla"), "ElectionQuorum\\s*==\\s*<<[^>]*>>", "ElectionQuorum == " + election);
        return replace(replay, "CommitQuorum\\s*==\\s*<<[^>]*>>", "CommitQuorum == " + commit);
    }

    /** A TLA+ sequence of the quorum sizes for each possible number of voters, from 1. */
    private String sizes(IntUnaryOperator quorum) {
        return IntStream.rangeClosed(1, servers.size())
                .map(quorum)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(", ", "<<", ">>"));
    }
}
