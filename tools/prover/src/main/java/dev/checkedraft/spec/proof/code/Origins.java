package dev.checkedraft.spec.proof.code;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.UnaryTree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Records the source lines at which one call reads and writes each field. The result only explains a failed proof, and
 * does not affect the verdict.
 */
final class Origins {
    private static final Set<String> MUTATORS = Set.of("add", "addAll", "clear", "put", "remove");

    /** The fields of the call's input objects that RaftCode.tla does not describe. */
    final Set<Element> undescribed = new HashSet<>();

    /** Extra report lines about the call, such as a variable that a guessed loop invariant leaves unconstrained. */
    final Set<String> remarks = new LinkedHashSet<>();

    private final Source source;

    /** The fields that each statement names. */
    private final Map<Tree, Set<Element>> seen = new HashMap<>();

    private final Map<Element, Set<String>> reads = new LinkedHashMap<>();
    private final Map<Element, Set<String>> writes = new HashMap<>();

    /** For each record component, the fields that the call passes directly as its constructor argument. */
    private final Map<Element, Set<Element>> copies = new HashMap<>();

    Origins(Source source) {
        this.source = source;
    }

    /** Records the fields that a statement reads and writes, excluding its nested statements. */
    void executed(StatementTree statement) {
        Set<Element> named = new LinkedHashSet<>();
        if (seen.putIfAbsent(statement, named) == null) {
            new TreeScanner<@Nullable Void, @Nullable Void>() {
                @Override
                @SuppressWarnings("nullness:argument") // a scanner takes null for a part that is absent
                public @Nullable Void scan(@Nullable Tree tree, @Nullable Void none) {
                    if (tree == null || (tree instanceof StatementTree && !tree.equals(statement))) {
                        return null;
                    }
                    note(tree, named);
                    return super.scan(tree, null);
                }
            }.scan(statement, null);
        }
    }

    private void note(Tree tree, Set<Element> named) {
        if (tree instanceof IdentifierTree || tree instanceof MemberSelectTree) {
            Element field = field(tree);
            add(reads, field, tree);
            if (field != null) {
                named.add(field);
            }
        } else if (tree instanceof AssignmentTree assignment) {
            add(writes, field(assignment.getVariable()), tree);
        } else if (tree instanceof CompoundAssignmentTree update) {
            add(writes, field(update.getVariable()), tree);
        } else if (tree instanceof UnaryTree unary && tree.getKind().name().endsWith("CREMENT")) {
            add(writes, field(unary.getExpression()), tree);
        } else if (tree instanceof MethodInvocationTree call
                && call.getMethodSelect() instanceof MemberSelectTree method
                && MUTATORS.contains(method.getIdentifier().toString())) {
            add(writes, collection(method.getExpression()), tree);
        } else if (tree instanceof NewClassTree creation) {
            noteComponents(creation);
        }
    }

    private void noteComponents(NewClassTree creation) {
        TypeElement type = source.ownClass(source.type(creation));
        if (type != null && type.getKind() == ElementKind.RECORD) {
            List<VariableElement> components = Source.fields(type);
            boolean isCanonical = components.size() == creation.getArguments().size();
            for (int k = 0; k < components.size(); k++) {
                Tree argument = isCanonical ? creation.getArguments().get(k) : creation;
                add(writes, components.get(k), argument);
                Element copied = field(argument);
                if (copied != null) {
                    copies.computeIfAbsent(components.get(k), one -> new LinkedHashSet<>())
                            .add(copied);
                }
            }
        }
    }

    private void add(Map<Element, Set<String>> lines, @Nullable Element field, Tree tree) {
        if (field != null) {
            lines.computeIfAbsent(field, one -> new LinkedHashSet<>()).add(source.place(tree));
        }
    }

    /** The field that an expression names, directly or through a record accessor; null if there is none. */
    private @Nullable Element field(Tree tree) {
        Element named = source.named(tree);
        if (named instanceof ExecutableElement method && method.getEnclosingElement() instanceof TypeElement owner) {
            return owner.getKind() == ElementKind.RECORD
                    ? fieldOf(owner, method.getSimpleName().toString())
                    : null;
        }
        return named != null && named.getKind() == ElementKind.FIELD ? named : null;
    }

    /**
     * The field that holds a collection, looking through views: {@code entries} for {@code entries.subList(a, b)}. Null
     * if there is none.
     */
    private @Nullable Element collection(Tree tree) {
        Element field = field(tree);
        return field == null
                        && tree instanceof MethodInvocationTree call
                        && call.getMethodSelect() instanceof MemberSelectTree method
                ? collection(method.getExpression())
                : field;
    }

    /**
     * The field with this name in a class, or in a subtype of a sealed interface; null if there is none. A field that
     * the call writes is preferred.
     */
    private @Nullable Element fieldOf(@Nullable TypeElement type, String name) {
        if (type == null) {
            return null;
        }
        return Stream.concat(Stream.of(type), source.kinds(type).stream())
                .flatMap(one -> Source.fields(one).stream())
                .filter(field -> field.getSimpleName().contentEquals(name))
                .min((a, b) -> Boolean.compare(!writes.containsKey(a), !writes.containsKey(b)))
                .orElse(null);
    }

    /**
     * A report line that says where the call writes a field; "" if the path names no field.
     *
     * @param path a name for a value of this type, followed by field names, such as {@code result.log.from}
     */
    String writers(TypeMirror type, String path) {
        List<String> names = List.of(path.split("\\."));
        List<Element> fields = new ArrayList<>();
        List<String> shown = new ArrayList<>(names.subList(0, 1));
        for (String name : names.subList(1, names.size())) {
            Element field = fieldOf(elementClass(type), name);
            if (field != null) {
                fields.add(field);
                shown.add(name);
                type = field.asType();
            }
        }
        if (fields.isEmpty()) {
            return "";
        }
        Set<String> parts = new LinkedHashSet<>();
        Element last = fields.getLast();
        Set<Element> related = new LinkedHashSet<>(List.of(last));
        related.addAll(copies.getOrDefault(last, Set.of()));
        if (fields.size() > 2) {
            related.add(fields.get(fields.size() - 2));
        }
        related.stream()
                .filter(writes::containsKey)
                .forEach(field -> parts.add(Source.name(field) + " at " + lines(writes, field)));
        return String.join(".", shown)
                + (parts.isEmpty() ? ": this call never writes it" : ": written as " + String.join("; ", parts));
    }

    /** The core class that a type denotes or, for a collection, the class of its elements; null for any other type. */
    private @Nullable TypeElement elementClass(TypeMirror type) {
        List<? extends TypeMirror> arguments =
                type instanceof DeclaredType declared ? declared.getTypeArguments() : List.of();
        return arguments.isEmpty() ? source.ownClass(type) : elementClass(arguments.getLast());
    }

    /**
     * A report line for each field that the call uses but RaftCode.tla does not describe, except for the fields named
     * in {@code open}.
     */
    List<String> undescribed(List<String> open) {
        return reads.keySet().stream()
                .filter(field -> undescribed.contains(field) && !open.contains(Source.name(field)))
                .map(field -> "Node in RaftCode.tla does not describe the field " + Source.name(field)
                        + ", so it is unconstrained; it is used at " + lines(reads, field))
                .toList();
    }

    /** A remark that lists the fields in a statement that RaftCode.tla does not describe; "" if there are none. */
    String undescribedIn(Tree statement) {
        List<String> names = seen.getOrDefault(statement, Set.of()).stream()
                .filter(undescribed::contains)
                .map(Source::name)
                .toList();
        return names.isEmpty() ? "" : "Node does not describe the field " + String.join(", ", names);
    }

    private static String lines(Map<Element, Set<String>> all, Element field) {
        return String.join(", ", all.getOrDefault(field, Set.of()));
    }
}
