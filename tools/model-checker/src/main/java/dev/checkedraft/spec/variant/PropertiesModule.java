package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.Match;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SyntaxErrorReader;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    /** SANY reports a name that is declared twice only in words. */
    private static final Pattern CLASH = Pattern.compile("of module RaftProperties\\s+"
            + "(?:Multiply-defined symbol '|Multiple declarations or definitions for symbol )(\\w+)");

    public final WalkedSpec walked;
    private final Path original;
    private final Path file;
    private final Map<String, String> renamed = new HashMap<>();
    private final Map<String, String> disabled = new LinkedHashMap<>();
    private final List<String> constants = new ArrayList<>();
    private final List<String> variables = new ArrayList<>();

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
        ModuleSyntax syntax = ModuleSyntax.of(properties);
        String declarations = Stream.concat(members.variables().stream(), members.constants().stream())
                .filter(name -> !raft.knows(name) && !syntax.mentions(name))
                .map(name -> (members.variables().contains(name) ? "VARIABLE " : "CONSTANT ") + name + " ")
                .collect(Collectors.joining());
        syntax.declare(declarations);
        return SpecTree.read(copy, properties);
    }

    private void readConstants(SpecTree tree) throws IOException {
        for (OpDeclNode constant : tree.modules().getLast().getConstantDecls()) {
            if (constant.getArity() > 0) {
                throw new IOException(
                        Nodes.place(constant) + ": the walks cannot choose the operator " + constant.getName()
                                + ": define it, or declare a function F with ASSUME F \\in [Server -> Nat]");
            }
        }
        constants.addAll(tree.constants());
        variables.addAll(tree.variables());
    }

    private boolean renameClash(SpecTree.Unreadable error, SpecTree raft) throws IOException {
        String name =
                Match.find(CLASH, error.output()).map(found -> found.text(1)).orElse("");
        if (!raft.knows(name) || renamed.containsKey(name)) {
            return false;
        }
        ModuleSyntax syntax = ModuleSyntax.of(file);
        String fresh = IntStream.rangeClosed('A', 'Z')
                .mapToObj(letter -> (char) letter + name.substring(1))
                .filter(other -> !raft.knows(other) && !syntax.mentions(other))
                .findFirst()
                .orElseThrow(() -> error);
        syntax.rename(name, fresh);
        renamed.put(name, fresh);
        return true;
    }

    private boolean disableDefinition(SpecTree.Unreadable error) throws IOException {
        Optional<SourceText.Place> place = SyntaxErrorReader.placeOfSemanticError(error.output())
                .filter(at -> at.module().equals(WalkedSpec.RAFT.properties()));
        Optional<String> name = place.isEmpty()
                ? Optional.empty()
                : ModuleSyntax.of(file).disableDefinitionAt(place.get().line());
        return name.isPresent() && disabled.putIfAbsent(name.get(), String.valueOf(error.getMessage())) == null;
    }

    boolean isAsWritten() {
        return renamed.isEmpty() && disabled.isEmpty();
    }

    List<String> variables() {
        return variables;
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
