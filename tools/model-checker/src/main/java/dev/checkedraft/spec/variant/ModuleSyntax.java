package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tla2sany.drivers.SANY;
import tla2sany.parser.TLAplusParser;
import tla2sany.st.Location;
import tla2sany.st.SyntaxTreeConstants;
import tla2sany.st.TreeNode;

/**
 * The parse tree of one module, for rewriting its file. Unlike a {@link SpecTree}, it also exists for a module that uses an
 * unknown name, or declares a name twice. Each rewrite outdates the tree, so parse the file again for the next one.
 */
final class ModuleSyntax {
    /** The index of the body among a module's children: header, EXTENDS, body and end line. */
    private static final int BODY = 2;

    private final Path file;
    private final List<String> lines;
    private final List<TreeNode> units;

    private ModuleSyntax(Path file, List<String> lines, List<TreeNode> units) {
        this.file = file;
        this.lines = lines;
        this.units = units;
    }

    /** Parses a file. A module with a syntax error has no units. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // shared by all users of SANY in a JVM
    static ModuleSyntax of(Path file) throws IOException {
        List<String> lines = new ArrayList<>(SourceText.lines(file));
        synchronized (SANY.class) {
            TLAplusParser parser = new TLAplusParser(new StringReader(String.join("\n", lines)));
            return new ModuleSyntax(
                    file,
                    lines,
                    parser.parse() ? List.of(parser.rootNode().heirs()[BODY].heirs()) : List.of());
        }
    }

    boolean mentions(String name) {
        return !uses(name).isEmpty();
    }

    private List<TreeNode> uses(String name) {
        return units.stream()
                .flatMap(ModuleSyntax::tokens)
                .filter(token -> token.getImage().equals(name))
                .toList();
    }

    /** The tokens below a node, except the names of fields, and of the symbols of an instantiated module. */
    private static Stream<TreeNode> tokens(TreeNode node) {
        List<TreeNode> heirs = List.of(node.heirs());
        List<TreeNode> own = switch (node.getKind()) {
            case SyntaxTreeConstants.N_String -> List.of();
            case SyntaxTreeConstants.N_FieldVal, SyntaxTreeConstants.N_FieldSet, SyntaxTreeConstants.N_Substitution ->
                heirs.subList(1, heirs.size());
            case SyntaxTreeConstants.N_RecordComponent -> heirs.subList(0, 1);
            case SyntaxTreeConstants.N_ExceptComponent ->
                heirs.get(0).getImage().equals(".") ? List.of() : heirs;
            case SyntaxTreeConstants.N_GeneralId -> heirs.get(0).heirs().length > 0 ? heirs.subList(0, 1) : heirs;
            default -> heirs;
        };
        return heirs.isEmpty() ? Stream.of(node) : own.stream().flatMap(ModuleSyntax::tokens);
    }

    /** Replaces a name with another of the same length, because columns have meaning in TLA+. */
    void rename(String name, String fresh) throws IOException {
        for (TreeNode use : uses(name)) {
            Location at = use.getLocation();
            replace(at.beginLine(), at.beginColumn(), at.endColumn(), fresh);
        }
        Files.write(file, lines);
    }

    /** Adds declarations in front of the first CONSTANT. */
    void declare(String declarations) throws IOException {
        units.stream()
                .filter(unit -> unit.isKind(SyntaxTreeConstants.N_ParamDeclaration))
                .findFirst()
                .map(TreeNode::getLocation)
                .ifPresent(at -> replace(at.beginLine(), at.beginColumn(), at.beginColumn() - 1, declarations));
        Files.write(file, lines);
    }

    /** Adds lines after the module's last unit. A module with a syntax error stays as it is. */
    void append(List<String> added) throws IOException {
        if (!units.isEmpty()) {
            // The rest of the last line may begin a comment, so it moves behind the new lines.
            Location end = units.getLast().getLocation();
            int column = Math.min(end.endColumn(), lines.get(end.endLine() - 1).length());
            replace(end.endLine(), column + 1, column, "\n" + String.join("\n", added) + "\n");
            Files.write(file, lines);
        }
    }

    /** Replaces the body of the operator definition on this line with TRUE, and returns its name; empty if there is none. */
    Optional<String> disableDefinitionAt(int line) throws IOException {
        for (TreeNode unit : units) {
            Location whole = unit.getLocation();
            boolean isOnLine = whole.beginLine() <= line && line <= whole.endLine();
            if (isOnLine
                    && unit.isKind(SyntaxTreeConstants.N_OperatorDefinition)
                    && unit.one()[0].isKind(SyntaxTreeConstants.N_IdentLHS)) {
                Location sign = unit.one()[1].getLocation();
                // A comment may begin after the definition, and go on in the next line.
                String last = lines.get(whole.endLine() - 1);
                String rest = last.substring(Math.min(whole.endColumn(), last.length()));
                Collections.fill(lines.subList(sign.endLine(), whole.endLine()), "");
                replace(sign.endLine(), sign.endColumn() + 1, Integer.MAX_VALUE, " TRUE");
                lines.set(whole.endLine() - 1, lines.get(whole.endLine() - 1) + rest);
                Files.write(file, lines);
                return Optional.of(unit.one()[0].heirs()[0].getImage());
            }
        }
        return Optional.empty();
    }

    private void replace(int line, int column, int endColumn, String text) {
        lines.set(
                line - 1,
                new StringBuilder(lines.get(line - 1))
                        .replace(column - 1, endColumn, text)
                        .toString());
    }
}
