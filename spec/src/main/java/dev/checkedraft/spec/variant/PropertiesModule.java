package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.proof.syntax.TlaText;
import dev.checkedraft.spec.result.Match;
import dev.checkedraft.spec.result.SourceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tla2sany.semantic.OpDeclNode;

/**
 * A temporary copy of RaftProperties.tla that can extend an edited Raft.tla. Names that both modules declare are renamed,
 * and definitions that use something that is gone are disabled. All other text keeps its line and column.
 */
public final class PropertiesModule {
    private static final Pattern CLASH = Pattern.compile("of module RaftProperties\\s+"
            + "(?:Multiply-defined symbol '|Multiple declarations or definitions for symbol )(\\w+)");
    private static final Pattern ERROR = Pattern.compile("^RaftProperties\\.tla:(\\d+):");
    private static final Pattern HEAD = Pattern.compile("^((\\w+)(?:\\([\\w, ]*\\))? *==)");

    public final WalkedSpec walked;
    private final Path original;
    private final Path file;
    private final Map<String, String> renamed = new HashMap<>();
    private final Map<String, String> disabled = new LinkedHashMap<>();
    private final List<String> constants = new ArrayList<>();

    private PropertiesModule(WalkedSpec walked, Path original, Path file) {
        this.walked = walked;
        this.original = original;
        this.file = file;
    }

    /** Rewrites the module in {@code copy}, a copy of the folder {@code original}. */
    static PropertiesModule adapt(WalkedSpec walked, Path original, Path copy) throws IOException {
        for (String needed : List.of(WalkedSpec.RAFT.properties(), walked.module, walked.properties())) {
            if (!Files.exists(copy.resolve(needed + ".tla"))) {
                throw new IOException(original + " has no " + needed + ".tla: copy it from the spec folder");
            }
        }
        SpecTree raft = SpecTree.read(copy, "Raft");
        PropertiesModule module = new PropertiesModule(walked, original, copy.resolve("RaftProperties.tla"));
        if (walked == WalkedSpec.MEMBERSHIP) {
            module.readConstants(withDeclarations(copy, raft));
            return module;
        }
        while (true) {
            try {
                module.readConstants(SpecTree.read(copy, module.file));
                return module;
            } catch (SpecTree.Unreadable e) {
                if (!module.renameClash(e, raft) && !module.disableDefinition(e)) {
                    throw e;
                }
            }
        }
    }

    /** Reads RaftMembershipProperties.tla, after declaring in it what its instance of an edited RaftMembership.tla needs. */
    private static SpecTree withDeclarations(Path copy, SpecTree raft) throws IOException {
        SpecTree members = SpecTree.read(copy, WalkedSpec.MEMBERSHIP.module);
        Path properties = copy.resolve(WalkedSpec.MEMBERSHIP.properties() + ".tla");
        String text = String.join("\n", SourceText.lines(properties));
        String code = TlaText.code(text);
        String declarations = Stream.concat(members.variables().stream(), members.constants().stream())
                .filter(name -> !raft.knows(name) && !uses(name).matcher(code).find())
                .map(name -> (members.variables().contains(name) ? "VARIABLE " : "CONSTANT ") + name + " ")
                .collect(Collectors.joining());
        Files.writeString(properties, text.replaceFirst("(?m)^CONSTANT", declarations + "$0"));
        return SpecTree.read(copy, properties);
    }

    private void readConstants(SpecTree tree) throws IOException {
        for (OpDeclNode constant : tree.modules().get(tree.modules().size() - 1).getConstantDecls()) {
            if (constant.getArity() > 0) {
                throw new IOException(
                        Nodes.place(constant) + ": the walks cannot choose the operator " + constant.getName()
                                + ": define it, or declare a function F with ASSUME F \\in [Server -> Nat]");
            }
        }
        constants.addAll(tree.constants());
    }

    private boolean renameClash(SpecTree.Unreadable error, SpecTree raft) throws IOException {
        String name =
                Match.find(CLASH, error.output()).map(found -> found.text(1)).orElse("");
        if (!raft.knows(name) || renamed.containsKey(name)) {
            return false;
        }
        StringBuilder text = new StringBuilder(String.join("\n", SourceText.lines(file)));
        String code = TlaText.code(text.toString());
        // The new name is as long as the old one, because columns have meaning in TLA+.
        String fresh = IntStream.rangeClosed('A', 'Z')
                .mapToObj(letter -> (char) letter + name.substring(1))
                .filter(other ->
                        !raft.knows(other) && !uses(other).matcher(code).find())
                .findFirst()
                .orElseThrow(() -> error);
        uses(name).matcher(code).results().forEach(use -> text.replace(use.start(), use.end(), fresh));
        Files.writeString(file, text);
        renamed.put(name, fresh);
        return true;
    }

    /** Matches a name, except as a record's field or a symbol of an instantiated module. */
    private static Pattern uses(String name) {
        String field = "(?<=[\\[,]\\s{0,200})" + name + "\\s*\\|->|(?<=\\[)" + name + "\\s*:";
        return Pattern.compile("(?<![!\\\\]|[^.]\\.)\\b(?=" + name + ")(?!" + field + ")" + name + "\\b(?!\\s*<-)");
    }

    private boolean disableDefinition(SpecTree.Unreadable error) throws IOException {
        String reason = String.valueOf(error.getMessage());
        int first = Match.find(ERROR, reason).map(found -> found.integer(1) - 1).orElse(-1);
        if (first < 0 || !error.output().contains("Semantic errors")) {
            return false;
        }
        List<String> lines = new ArrayList<>(SourceText.lines(file));
        while (first > 0 && isIndented(lines.get(first))) {
            first--;
        }
        Match head = Match.find(HEAD, lines.get(first)).orElse(null);
        if (head == null || disabled.putIfAbsent(head.text(2), reason) != null) {
            return false;
        }
        lines.set(first, head.text(1) + " TRUE");
        for (int k = first + 1; k < lines.size() && isIndented(lines.get(k)); k++) {
            lines.set(k, "");
        }
        Files.write(file, lines);
        return true;
    }

    private static boolean isIndented(String line) {
        return line.isEmpty() || Character.isWhitespace(line.charAt(0));
    }

    boolean isAsWritten() {
        return renamed.isEmpty() && disabled.isEmpty();
    }

    public List<String> constants() {
        return constants;
    }

    /** The modules as the user wrote them. */
    public SourceText sources() {
        return new SourceText(SpecFiles.in(original).folders());
    }

    /** Translates a name in the user's RaftProperties.tla to its name in the copy, where it may have been renamed. */
    public String nameOf(String written) {
        return renamed.getOrDefault(written, written);
    }

    /** The inverse of {@link #nameOf}: translates a name in the copy to the name that the user wrote. */
    public String writtenName(String name) {
        for (String old : renamed.keySet()) {
            if (nameOf(old).equals(name)) {
                return old;
            }
        }
        return name;
    }

    /** The definitions that must not be evaluated, each with the parser's error. */
    public Map<String, String> disabled() {
        return disabled;
    }
}
