package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.MethodTree;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;

/**
 * The Lean module for some Java methods and everything that they call. {@code Class.method} becomes
 * {@code Class_method}, a constructor becomes {@code Class_new}, and later overloads end in {@code _2}, {@code _3} and
 * so on.
 */
final class Translation {
    /**
     * A translated method.
     *
     * @param text the Lean definition, from after its name
     * @param writes whether the method may change the heap
     */
    record Definition(String name, String text, boolean writes) {}

    private static final String HEADER = """
            import Trusted.Core.Jdk
            /-! # The Java core. `raft prove --lean` generates this file from its sources. -/
            set_option linter.unusedVariables false
            namespace Java

            """;

    final JavaSources sources;
    final Mutability mutability;
    final TypePrinter types;
    final Conversions conversions;

    /**
     * Whether the methods translated from now on must use {@code Math.addExact} and the like. An overflow ends the call
     * in Lean, so an operator that wraps on the JVM needs a proof that it does not overflow.
     */
    boolean requiresExactArithmetic = false;

    private final Set<Element> begun = new HashSet<>();

    /** The translated methods. Callees come before their callers, as Lean requires. */
    private final Map<Element, Definition> definitions = new LinkedHashMap<>();

    Translation(JavaSources sources) {
        this.sources = sources;
        mutability = Mutability.of(sources);
        types = new TypePrinter(sources);
        conversions = new Conversions(sources, types);
    }

    /**
     * Translates the public method or constructor that has this Lean name.
     *
     * @throws IllegalArgumentException if there is none, or it reaches unsupported Java
     */
    void add(String name) {
        for (TypeElement type : sources.types()) {
            for (Element member : type.getEnclosedElements()) {
                if (member instanceof ExecutableElement method
                        && method.getModifiers().contains(Modifier.PUBLIC)
                        && leanName(method).equals(name)) {
                    define(method);
                    return;
                }
            }
        }
        throw new IllegalArgumentException("expected a public method " + name.replace('_', '.')
                + " before its overloads: Trusted/Core/Cluster.lean calls it");
    }

    /** Translates a method on first use. */
    Definition define(ExecutableElement method) {
        Definition definition = definitions.get(method);
        if (definition == null) {
            if (!(sources.declaration(method) instanceof MethodTree tree)) {
                throw new Unsupported("the generated method " + method.getSimpleName());
            }
            require(begun.add(method), "recursion");
            DoBlock block = new DoBlock(this, method);
            String text = sources.at(tree, () -> new MethodPrinter(block, tree).print());
            definition = new Definition(leanName(method), text, block.writes > 0);
            definitions.put(method, definition);
        }
        return definition;
    }

    Map<Element, Definition> definitions() {
        return definitions;
    }

    String text() {
        return HEADER
                + types.text()
                + join(List.copyOf(definitions.values()), one -> "\ndef " + one.name() + one.text());
    }

    /** A method's name in Lean. Collisions need no check, because Lean rejects a module that defines a name twice. */
    static String leanName(ExecutableElement method) {
        TypeElement owner = Symbols.owner(method);
        long earlier = owner.getEnclosedElements().stream()
                .takeWhile(member -> !member.equals(method))
                .filter(member -> member instanceof ExecutableElement
                        && member.getSimpleName().equals(method.getSimpleName()))
                .count();
        String name = method.getKind() == ElementKind.CONSTRUCTOR
                ? "new"
                : method.getSimpleName().toString();
        return Symbols.nameOf(owner) + "_" + name + (earlier == 0 ? "" : "_" + (earlier + 1));
    }
}
