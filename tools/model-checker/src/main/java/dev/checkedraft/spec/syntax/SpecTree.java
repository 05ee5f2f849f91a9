package dev.checkedraft.spec.syntax;

import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SyntaxErrorReader;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.drivers.FrontEndException;
import tla2sany.drivers.SANY;
import tla2sany.modanalyzer.SpecObj;
import tla2sany.semantic.AssumeNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.ThmOrAssumpDefNode;
import tla2sany.st.Location;
import tla2sany.st.SyntaxTreeConstants;
import tla2sany.st.TreeNode;
import util.SimpleFilenameToStream;
import util.ToolIO;
import util.UniqueString;

/** The syntax tree of a module and all modules that it extends, as parsed by SANY. */
public final class SpecTree {
    private static final Set<String> STANDARD =
            Set.of("Naturals", "Integers", "Sequences", "FiniteSets", "TLC", "Reals");

    /**
     * Module names that are reserved because TLC overrides their definitions with Java code, and so would check a
     * different spec.
     */
    private static final Set<String> OVERRIDDEN_BY_TLC =
            Set.of("AnySet", "Bags", "Randomization", "Strings", "TransitiveClosure");

    /** The index of the body among a module's syntax tree children: header, EXTENDS, body and end line. */
    private static final int BODY = 2;

    private final ModuleNode module;
    private final List<ModuleNode> modules;
    private final Path folder;
    private final Map<String, List<String>> lines = new HashMap<>();

    private SpecTree(ModuleNode module, List<ModuleNode> modules, Path folder) {
        this.module = module;
        this.modules = modules;
        this.folder = folder;
    }

    /**
     * Parses {@code module} in {@code folder}.
     *
     * @throws IOException if the module is missing, or {@link Unreadable}
     */
    public static SpecTree read(Path folder, String module) throws IOException {
        return read(folder, folder.resolve(module + ".tla"));
    }

    /** Parses a module in a file. The modules that it extends are in the folder, or else beside the file. */
    public static SpecTree read(Path folder, Path file) throws IOException {
        return read(folder, file, false);
    }

    /**
     * Like {@link #read(Path, Path)}, but accepts a module with warnings, such as two definitions of one name, as TLC
     * does.
     */
    public static SpecTree readDespiteWarnings(Path folder, Path file) throws IOException {
        return read(folder, file, true);
    }

    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // shared by all users of SANY in a JVM
    private static SpecTree read(Path folder, Path file, boolean acceptsWarnings) throws IOException {
        String module = String.valueOf(file.getFileName()).replace(".tla", "");
        if (!Files.isRegularFile(file)) {
            throw new NoSuchFileException(file.toString());
        }
        List<String> reserved = new ArrayList<>(STANDARD);
        reserved.addAll(OVERRIDDEN_BY_TLC);
        for (String standard : reserved) {
            if (Files.exists(folder.resolve(standard + ".tla"))) {
                throw new IOException(folder.resolve(standard + ".tla") + " has the name of a standard module");
            }
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        // SANY keeps global state, so all its users in this JVM must hold this lock.
        synchronized (SANY.class) {
            SpecObj spec = new SpecObj(file.toString(), new InFolder(folder, file.resolveSibling("")));
            PrintStream before = ToolIO.out;
            try (PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8)) {
                // SANY prints the name of every file that it parses to ToolIO.out.
                ToolIO.out = out;
                SANY.frontEndMain(spec, file.toString(), out);
            } catch (FrontEndException e) {
                throw new Unreadable(file, said.toString(StandardCharsets.UTF_8), e);
            } finally {
                ToolIO.out = before;
            }
            ModuleNode root = spec.getExternalModuleTable() == null
                    ? null
                    : spec.getExternalModuleTable().getModuleNode(UniqueString.uniqueStringOf(module));
            boolean hasErrors = acceptsWarnings
                    ? spec.parseErrors.isFailure() || spec.semanticErrors.isFailure()
                    : spec.getErrorLevel() != 0;
            if (root == null || hasErrors) {
                throw new Unreadable(file, said.toString(StandardCharsets.UTF_8), null);
            }
            // getErrorLevel() ignores these warnings, but they matter: SANY keeps only the first of two definitions of
            // a name.
            String[] warnings = spec.semanticErrors.getWarnings();
            if (!acceptsWarnings && warnings.length > 0) {
                throw new Unreadable(file, warnings[0], null);
            }
            return new SpecTree(root, List.of(spec.getExternalModuleTable().getModuleNodes()), folder);
        }
    }

    /** Thrown if SANY rejects a module. The message is SANY's first error, with its position. */
    public static final class Unreadable extends IOException {
        private static final long serialVersionUID = 1L;

        private final String output;

        Unreadable(Path file, String output, @Nullable Throwable cause) {
            super(SyntaxErrorReader.first(output).orElse(file + ": " + withoutProgress(output)), cause);
            this.output = output;
        }

        private static String withoutProgress(String output) {
            return output.replaceAll(
                            "(?m)^(Parsing |Semantic processing|Fatal errors|tla2sany|Unknown location|\\*{3}).*", "")
                    .replaceAll("\\s+", " ")
                    .strip();
        }

        /** SANY's complete output. */
        public String output() {
            return output;
        }
    }

    /** Searches for modules in these directories, and elsewhere only for standard modules. */
    public static final class InFolder extends SimpleFilenameToStream {
        /**
         * Matches the head of each definition in SANY's standard modules whose placeholder body ignores a parameter.
         */
        private static final Pattern WITHOUT_PARAMETER = Pattern.compile(
                "^(?:a\\*b|(?:Print|PrintT|Assert|TLCGet|TLCSet)\\(([\\w, ]+)\\)) *==", Pattern.MULTILINE);

        /** The standard modules that have been extracted, by the names of their files. */
        private static final Map<String, Path> STANDARD = new HashMap<>();

        private final List<Path> folders;

        public InFolder(Path... folders) {
            super(folders[0].toString());
            this.folders = List.of(folders);
        }

        @Override
        public File resolve(String name, boolean isModule) {
            String file = isModule && !name.endsWith(".tla") ? name + ".tla" : name;
            if (Path.of(file).isAbsolute()) {
                return new File(file);
            }
            for (Path folder : folders) {
                Path own = folder.resolve(file);
                if (Files.isRegularFile(own)) {
                    return own.toFile();
                }
            }
            Path standard = isModule ? standard(file) : null;
            return standard == null ? super.resolve(name, isModule) : new TLAFile(standard.toString(), true, this);
        }

        /**
         * A standard module, extracted to a directory used by this JVM alone; null if there is none with this name.
         * SANY's own copies are in a directory that all JVMs share and delete at exit.
         */
        private static synchronized @Nullable Path standard(String file) {
            Path extracted = STANDARD.get(file);
            if (extracted != null) {
                return extracted;
            }
            byte[] text = Resources.find(SimpleFilenameToStream.class, "/tla2sany/StandardModules/" + file);
            if (text == null) {
                return null;
            }
            try {
                Path directory = Files.createTempDirectory("checked-raft-modules-");
                directory.toFile().deleteOnExit();
                Path copy = directory.resolve(file);
                Files.writeString(copy, withAllParameters(new String(text, StandardCharsets.UTF_8)));
                copy.toFile().deleteOnExit();
                STANDARD.put(file, copy);
                return copy;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /**
         * Rewrites a standard module so that each definition's body mentions all of its parameters. SANY computes an
         * expression's level (constant, state, action or temporal) from the body, and would otherwise treat
         * {@code 2 * x'} as a constant. The bodies' values do not matter, because TLC and the translators implement
         * these operators themselves.
         */
        private static String withAllParameters(String module) {
            return WITHOUT_PARAMETER.matcher(module).replaceAll(head -> {
                String parameters = head.group(1) == null ? "a, b" : head.group(1);
                return "$0 IF <<" + parameters + ">> = << >> THEN FALSE ELSE";
            });
        }
    }

    /** All modules that SANY has read, each after those that it extends or has an instance of. */
    public List<ModuleNode> modules() {
        return modules;
    }

    /**
     * Whether the module's body consists of exactly the definitions of these operators. It checks the parse tree,
     * because a formula that is pasted into a generated module could close the surrounding brackets and add more.
     */
    public boolean addsOnly(Collection<String> operators) {
        TreeNode[] units = module.getTreeNode().heirs()[BODY].heirs();
        return units.length == operators.size()
                && Stream.of(units).allMatch(unit -> unit.isKind(SyntaxTreeConstants.N_OperatorDefinition))
                && operators.stream().allMatch(this::defines);
    }

    /** Whether this syntax tree node is the formula of an ASSUME in the module, or in a module that it extends. */
    public boolean assumes(SemanticNode formula) {
        return Stream.of(module.getAssumptions())
                .anyMatch(one -> one.getAssume().getUid() == formula.getUid());
    }

    /** Whether this module is the named module, or extends it. */
    public boolean includes(String name) {
        return module.getName().equals(name) || !extended(name).isEmpty();
    }

    /** The tree of a module that this one {@link #includes}. */
    public SpecTree of(String name) {
        return module.getName().equals(name)
                ? this
                : new SpecTree(extended(name).get(0), modules, folder);
    }

    /** Whether the module or one that it extends defines an operator, constant or variable with this name. */
    public boolean knows(String name) {
        return module.getContext().getSymbol(UniqueString.uniqueStringOf(name)) != null;
    }

    /**
     * Whether a definition comes from a standard module, directly or through instances. SANY has only placeholder
     * bodies for such definitions.
     */
    public static boolean isStandard(OpDefNode definition) {
        ModuleNode module = definition.getOriginallyDefinedInModuleNode();
        OpDefNode source = definition.getSource();
        return (module != null && isStandard(module)) || (source.getUid() != definition.getUid() && isStandard(source));
    }

    public static boolean isStandard(ModuleNode module) {
        return STANDARD.contains(module.getName().toString());
    }

    /** Whether {@link #definition} has an operator with this name. */
    public boolean defines(String name) {
        return module.getOpDef(name) != null;
    }

    /** The definitions of the module, of those that it extends, and of its instances. */
    public List<OpDefNode> definitions() {
        return List.of(module.getOpDefs());
    }

    public List<String> constants() {
        return Stream.of(module.getConstantDecls())
                .map(constant -> constant.getName().toString())
                .sorted()
                .toList();
    }

    public OpDefNode definition(String name) {
        OpDefNode definition = module.getOpDef(name);
        if (definition == null) {
            throw new UntranslatableException("module " + module.getName() + " has no operator " + name);
        }
        return definition;
    }

    public List<String> variables() {
        return Nodes.variables(module).stream().sorted().toList();
    }

    /** The variables of the named module if this module extends it; otherwise empty. */
    public List<String> variables(String extended) {
        return extended(extended).stream()
                .flatMap(one -> Nodes.variables(one).stream())
                .toList();
    }

    /** A list of the named module if this module extends it; otherwise an empty list. */
    private List<ModuleNode> extended(String name) {
        List<ModuleNode> found = new ArrayList<>();
        for (Object other : module.getExtendedModuleSet()) {
            if (other instanceof ModuleNode node && node.getName().equals(name)) {
                found.add(node);
            }
        }
        return found;
    }

    /** The names of record types by their fields, from the sets of records that this module and its instances define. */
    public Map<Set<String>, String> recordNames() {
        Map<Set<String>, String> names = new HashMap<>();
        // Skip a record set that an instance names like a variable, since their SMT symbols would share a prefix.
        Set<String> seen = new HashSet<>(variables());
        for (OpDefNode definition : module.getOpDefs()) {
            SemanticNode body = definition.getBody();
            while (body instanceof SubstInNode instance) {
                body = instance.getBody();
            }
            String qualified = definition.getName().toString();
            String name = qualified.substring(qualified.lastIndexOf('!') + 1);
            if (Nodes.operator(body).equals("$SetOfRcds") && seen.add(name)) {
                names.putIfAbsent(new TreeSet<>(Nodes.fields(body).keySet()), name);
            }
        }
        return names;
    }

    /**
     * The formula of the ASSUME with this name, in this module or a module that it extends. A prefixed name selects an
     * instantiated module's ASSUME, which a refinement has to prove.
     */
    public SemanticNode assumption(String name) {
        for (ThmOrAssumpDefNode definition : module.getThmOrAssDefs()) {
            if (definition.getName().equals(name) && !definition.isTheorem()) {
                return definition.getBody();
            }
        }
        throw new UntranslatableException("module " + module.getName() + " has no ASSUME with the name " + name);
    }

    /**
     * The names of the ASSUMEs in the module and the modules that it extends. An unnamed ASSUME is listed by its text.
     */
    public List<String> assumptions() {
        return Stream.of(module.getAssumptions())
                .map(one -> one.getDef() == null
                        ? text(one.getAssume())
                        : one.getDef().getName().toString())
                .distinct()
                .toList();
    }

    /** The source text of each ASSUME conjunct that uses only standard operators. */
    public Set<String> assumed() {
        Set<String> conjuncts = new LinkedHashSet<>();
        for (AssumeNode assumption : module.getAssumptions()) {
            Nodes.conjuncts(assumption.getAssume()).stream()
                    .filter(Nodes::isStandard)
                    .forEach(part -> conjuncts.add(parsedText(part)));
        }
        return conjuncts;
    }

    /**
     * The theorems of this module and the modules that it extends, except those that come from the extended module
     * {@code except}.
     */
    public List<LevelNode> theorems(String except) {
        Set<LevelNode> theorems = new LinkedHashSet<>();
        Stream.of(module.getTheorems()).forEach(theorem -> theorems.add(theorem.getTheorem()));
        for (ModuleNode other : extended(except)) {
            Stream.of(other.getTheorems()).forEach(theorem -> theorems.remove(theorem.getTheorem()));
        }
        return List.copyOf(theorems);
    }

    /**
     * The formulas of all theorems and ASSUMEs, plus those of instantiated modules whose prefixed names are in
     * {@code names}.
     */
    public List<SemanticNode> statements(Set<String> names) {
        List<SemanticNode> statements = new ArrayList<>(theorems(""));
        Stream.of(module.getAssumptions()).forEach(one -> statements.add(one.getAssume()));
        Stream.of(module.getThmOrAssDefs())
                .filter(one -> names.contains(one.getName().toString()))
                .forEach(one -> statements.add(one.getBody()));
        return statements;
    }

    /** The name of the definition that a node is part of; "" if there is none. */
    public String definitionAround(SemanticNode node) {
        Location at = node.getLocation();
        for (OpDefNode definition : module.getOpDefs()) {
            Location whole = definition.getSource().getLocation();
            if (whole.source().equals(at.source())
                    && whole.beginLine() <= at.beginLine()
                    && at.endLine() <= whole.endLine()) {
                return definition.getSource().getName().toString();
            }
        }
        return "";
    }

    /** The lines of an operator's definition, as written. */
    public List<String> lines(String operator) {
        return lines(definition(operator).getSource().getLocation());
    }

    /** The whole lines that a location touches. */
    public List<String> lines(Location at) {
        List<String> file = file(at);
        return at.beginLine() < 1 || at.endLine() > file.size()
                ? List.of()
                : file.subList(at.beginLine() - 1, at.endLine());
    }

    /** Rejects module headers, strings and comments that SANY may read differently than the author meant them. */
    public void checkCharacters() {
        for (ModuleNode one : modules) {
            Location at = one.getLocation();
            if (!file(at).isEmpty() || InFolder.standard(at.source() + ".tla") == null) {
                checkHeader(at);
            }
        }
        checkStrings((name, line) -> false);
    }

    /**
     * Rejects ambiguous strings and comments. A non-ASCII string is rejected only if {@code isUsed} accepts its module
     * name and line number.
     */
    public void checkStrings(BiPredicate<String, Integer> isUsed) {
        for (ModuleNode one : modules) {
            Location at = one.getLocation();
            List<String> own = file(at).stream()
                    .limit(at.endLine())
                    .skip(at.beginLine() - 1L)
                    .toList();
            int line = TlaText.firstAmbiguousLine(
                    String.join("\n", own), k -> isUsed.test(at.source(), at.beginLine() + k));
            if (line >= 0) {
                throw new UntranslatableException(
                        at.source() + ".tla:" + (at.beginLine() + line)
                                + ": expected only printable ASCII in strings (without `), and in comments that precede code on their line");
            }
        }
    }

    /**
     * Checks that a module's header is on a line of its own, outside any comment. SANY ignores the text before a
     * header, but {@link TlaText} could see a comment or string start there.
     */
    private void checkHeader(Location at) {
        if (file(at).isEmpty()) {
            throw new UntranslatableException(at.source() + ".tla is not in " + folder + ": copy it there");
        }
        String start = String.join("\n", file(at).subList(0, at.beginLine()));
        int from = start.lastIndexOf('\n') + 1;
        if (!Stream.of(start, TlaText.code(start))
                .allMatch(text -> text.substring(from).matches("\\s*-{4,} *MODULE.*"))) {
            throw new UntranslatableException(at.source() + ".tla:" + at.beginLine()
                    + ": expected the module's header on a line of its own, with no unclosed (* before it");
        }
    }

    private List<String> file(Location at) {
        return lines.computeIfAbsent(at.source(), name -> {
            try {
                Path file = folder.resolve(name + ".tla");
                // A standard module is not in the folder.
                return Files.exists(file) ? SourceText.lines(file) : List.of();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Expands tabs as SANY counts columns, with a tab stop every eight columns. */
    private static String withoutTabs(String line) {
        int tab = line.indexOf('\t');
        return tab < 0 ? line : withoutTabs(line.substring(0, tab) + " ".repeat(8 - tab % 8) + line.substring(tab + 1));
    }

    /**
     * Whether a definition is at the top level of this module or a module that it extends, rather than in a LET or
     * inside an instance.
     */
    public boolean isOwn(OpDefNode definition) {
        return Stream.concat(
                        Stream.of(module), extended(definition.getLocation().source()).stream())
                .map(one -> one.getContext().getSymbol(definition.getName()))
                .anyMatch(definition::equals);
    }

    /**
     * A node's {@link #text}, if that consists of exactly the tokens that the parser saw; otherwise those tokens,
     * separated by spaces.
     */
    public String parsedText(SemanticNode node) {
        String text = text(node);
        List<String> tokens = tokens(node.getTreeNode()).toList();
        return text.replace(" ", "").equals(String.join("", tokens)) ? text : String.join(" ", tokens);
    }

    private static Stream<String> tokens(TreeNode node) {
        return node.heirs().length == 0 && !node.isKind(SyntaxTreeConstants.N_IdPrefix)
                ? Stream.of(node.getImage())
                : Stream.of(node.heirs()).flatMap(SpecTree::tokens);
    }

    /** The source text of a node, on one line. */
    public String text(SemanticNode node) {
        Location at = node.getLocation();
        List<String> file = file(at);
        if (at.beginLine() < 1 || at.endLine() > file.size()) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        for (int line = at.beginLine(); line <= at.endLine(); line++) {
            String whole = withoutTabs(file.get(line - 1));
            int from = line == at.beginLine() ? at.beginColumn() - 1 : 0;
            int to = line == at.endLine() ? Math.min(at.endColumn(), whole.length()) : whole.length();
            text.append(' ').append(whole, from, to);
        }
        return text.toString().replaceAll("\\s+", " ").strip();
    }
}
