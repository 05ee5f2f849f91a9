package dev.checkedraft.spec.proof.code;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.TypeVariable;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import org.checkerframework.checker.nullness.qual.NonNull;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The Java files in a folder, parsed and type-checked by javac, with lookups on their syntax trees. */
final class Source {
    final Elements elements;
    final Types types;

    /** All classes, interfaces, records and enums, including nested and local ones. */
    final List<TypeElement> classes = new ArrayList<>();

    /** All loops, in the order of the source. */
    final List<Tree> loops = new ArrayList<>();

    private final Trees trees;
    private final IdentityHashMap<Tree, TreePath> paths = new IdentityHashMap<>();
    private final Map<Element, Tree> declarations = new HashMap<>();
    private final Map<CompilationUnitTree, String> texts = new HashMap<>();

    private Source(JavacTask task) {
        trees = Trees.instance(task);
        elements = task.getElements();
        types = task.getTypes();
    }

    static Source read(Path folder) throws IOException {
        Javac javac = new Javac(folder, List.of());
        Iterable<? extends CompilationUnitTree> units = javac.task.parse();
        javac.task.analyze();
        javac.checkErrors();
        Source source = new Source(javac.task);
        for (CompilationUnitTree unit : units) {
            source.texts.put(unit, unit.getSourceFile().getCharContent(true).toString());
            source.index(unit);
        }
        return source;
    }

    private void index(CompilationUnitTree unit) {
        new TreePathScanner<@Nullable Void, @Nullable Void>() {
            @Override
            @SuppressWarnings("nullness:argument") // a scanner takes null for a part that is absent
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void none) {
                if (tree != null) {
                    paths.put(tree, new TreePath(getCurrentPath(), tree));
                    if (tree instanceof MethodTree || tree instanceof ClassTree || tree instanceof VariableTree) {
                        declarations.put(element(tree), tree);
                    }
                    if (tree instanceof ClassTree) {
                        classes.add((TypeElement) element(tree));
                    } else if (tree.getKind().name().endsWith("_LOOP")) {
                        loops.add(tree);
                    }
                }
                return super.scan(tree, null);
            }
        }.scan(new TreePath(unit), null);
    }

    private TreePath path(Tree tree) {
        return present(paths.get(tree));
    }

    /** The element that a syntax tree node declares or refers to; null if there is none. */
    @Nullable
    Element named(Tree tree) {
        return trees.getElement(path(tree));
    }

    Element element(Tree tree) {
        return present(named(tree));
    }

    TypeMirror type(Tree tree) {
        return trees.getTypeMirror(path(tree));
    }

    /** The syntax tree that declares a class, method or variable; null if these sources have none. */
    @Nullable
    Tree declaration(Element element) {
        return declarations.get(element);
    }

    /** The class that a type denotes, if these sources declare it; otherwise null. */
    @Nullable
    TypeElement ownClass(TypeMirror type) {
        return types.asElement(type) instanceof TypeElement own && classes.contains(own) ? own : null;
    }

    /**
     * The permitted subtypes of a sealed interface, sorted by name. javac's own order varies between versions, and the
     * obligations must not.
     */
    List<TypeElement> kinds(TypeElement type) {
        return type.getPermittedSubclasses().stream()
                .map(kind -> present(ownClass(kind)))
                .sorted(Comparator.comparing(kind -> kind.getSimpleName().toString()))
                .toList();
    }

    /** The classes, methods and variables from these sources that a syntax tree declares or refers to. */
    List<Element> used(Tree root) {
        List<Element> used = new ArrayList<>();
        paths.forEach((tree, path) -> {
            for (Tree around : path) {
                Element element = around.equals(root) ? named(tree) : null;
                if (element != null && declarations.containsKey(element)) {
                    used.add(element);
                }
            }
        });
        return used;
    }

    /** Asserts that a value is not null, where javac's API allows null but a compiled program always has a value. */
    static <T> @NonNull T present(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("javac's syntax tree is incomplete");
        }
        return part;
    }

    static boolean isStatic(Element element) {
        return element.getModifiers().contains(Modifier.STATIC);
    }

    /** Whether code outside of the package may use a member, if it can name the class. */
    static boolean isExposed(Element element) {
        return element.getModifiers().contains(Modifier.PUBLIC)
                || element.getModifiers().contains(Modifier.PROTECTED);
    }

    static boolean hasReceiver(ExecutableElement method) {
        return method.getKind() == ElementKind.METHOD && !isStatic(method);
    }

    /** The types of the receiver, if there is one, and of the parameters. */
    static List<TypeMirror> argumentTypes(ExecutableElement method) {
        List<Element> receiver = hasReceiver(method) ? List.of(method.getEnclosingElement()) : List.of();
        return Lists.<Element>join(receiver, method.getParameters()).stream()
                .map(Element::asType)
                .toList();
    }

    /** The instance fields that a class declares. */
    static List<VariableElement> fields(TypeElement type) {
        return ElementFilter.fieldsIn(type.getEnclosedElements()).stream()
                .filter(field -> !isStatic(field))
                .toList();
    }

    /**
     * A type's unqualified name, such as {@code List}. It is not parsed from the type's text, because a type annotation
     * can put arbitrary text there.
     */
    static String simpleName(TypeMirror type) {
        return switch (type) {
            case ArrayType array -> simpleName(array.getComponentType()) + "[]";
            case DeclaredType declared -> declared.asElement().getSimpleName().toString();
            case TypeVariable variable -> variable.asElement().getSimpleName().toString();
            default -> type.getKind().name().toLowerCase(Locale.ROOT);
        };
    }

    /** A method's name and parameter types, such as {@code subList(int,int)}. */
    static String signature(ExecutableElement method) {
        return method.getSimpleName() + typeNames(method.getParameters());
    }

    /** The variables' simple type names, formatted as a parameter list such as {@code (int,int)}. */
    static String typeNames(List<? extends VariableElement> variables) {
        return variables.stream().map(one -> simpleName(one.asType())).collect(Collectors.joining(",", "(", ")"));
    }

    /**
     * A class's or member's name without its package, such as {@code
     * Message.RequestVote.<init>(long,String,String,long,long)}.
     */
    static String name(Element member) {
        String own = member instanceof ExecutableElement method
                ? signature(method)
                : member.getSimpleName().toString();
        return member.getEnclosingElement() instanceof TypeElement owner ? name(owner) + "." + own : own;
    }

    /** A syntax tree's file and line, such as {@code Raft.java:120}. */
    String place(Tree tree) {
        CompilationUnitTree unit = path(tree).getCompilationUnit();
        long start = Math.max(0, trees.getSourcePositions().getStartPosition(unit, tree));
        return Path.of(unit.getSourceFile().getName()).getFileName() + ":"
                + unit.getLineMap().getLineNumber(start);
    }

    /** The binary names of all classes, without the package, such as {@code Role$Leader}. */
    Set<String> binaryNames() {
        return classes.stream()
                .map(type -> elements.getBinaryName(type).toString().replaceFirst(".*\\.", ""))
                .collect(Collectors.toSet());
    }

    /** The innermost class that contains a syntax tree. */
    Element owner(Tree tree) {
        return element(around(tree, ClassTree.class));
    }

    /**
     * A loop's key in the plan: the method's name, such as {@code Log.append(Entry)}, followed by {@code #2} for its
     * second loop, and so on. Returns "" if the tree is not a loop.
     */
    String loopName(Tree loop) {
        Tree method = around(loop, MethodTree.class);
        List<Tree> all = loops.stream()
                .filter(other -> around(other, MethodTree.class).equals(method))
                .toList();
        int number = all.indexOf(loop) + 1;
        return number == 0 ? "" : name(element(method)) + (number == 1 ? "" : "#" + number);
    }

    /** The innermost node of the given kind that contains {@code tree}; the outermost class if there is none. */
    private Tree around(Tree tree, Class<?> kind) {
        Tree outermost = tree;
        for (Tree one : path(tree)) {
            if (kind.isInstance(one)) {
                return one;
            }
            outermost = one instanceof ClassTree ? one : outermost;
        }
        return outermost;
    }

    /** A syntax tree's source text, normalized by {@link Tokens}; "" if javac generated the tree. */
    String tokens(Tree tree) {
        CompilationUnitTree unit = path(tree).getCompilationUnit();
        int start = (int) trees.getSourcePositions().getStartPosition(unit, tree);
        int end = (int) trees.getSourcePositions().getEndPosition(unit, tree);
        return start < 0 || end < start
                ? ""
                : Tokens.of(present(texts.get(unit)).substring(start, end));
    }
}
