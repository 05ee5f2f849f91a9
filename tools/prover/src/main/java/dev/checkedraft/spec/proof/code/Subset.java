package dev.checkedraft.spec.proof.code;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.NestingKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Checks that types and declarations are in the supported Java subset. Statements and expressions are checked later,
 * when they are executed.
 */
record Subset(Source source) {
    private static final Set<TypeKind> PLAIN =
            Set.of(TypeKind.INT, TypeKind.LONG, TypeKind.BOOLEAN, TypeKind.CHAR, TypeKind.VOID, TypeKind.NULL);
    private static final Set<String> JDK_TYPES = Set.of(
            "java.lang.String",
            "java.lang.Runnable",
            "java.lang.System.Logger",
            "java.lang.System.Logger.Level",
            "java.util.ArrayList",
            "java.util.Collection",
            "java.util.List",
            "java.util.Map",
            "java.util.Set",
            "java.util.TreeMap",
            "java.util.TreeSet",
            "java.util.function.Consumer",
            "java.util.function.ToLongFunction");
    private static final Set<String> OBJECT_METHODS = Set.of("equals(Object)", "hashCode()", "finalize()", "clone()");

    /**
     * Rejects a type whose values the symbolic executor cannot model exactly, such as a boxed number or {@code Object}.
     */
    void checkType(TypeMirror type) {
        if (!isKnown(type)) {
            throw new Refusal(
                    "a value of type " + type,
                    "use int, long, boolean, long[], String, the core's types, and lists, sets and maps of these");
        }
    }

    private boolean isKnown(TypeMirror type) {
        if (type instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element) {
            List<? extends TypeMirror> arguments = declared.getTypeArguments();
            return element.toString().equals("java.lang.Class")
                    || ((source.classes.contains(element) || JDK_TYPES.contains(element.toString()))
                            && arguments.size() == element.getTypeParameters().size()
                            && arguments.stream().allMatch(this::isKnown));
        }
        return PLAIN.contains(type.getKind())
                || (type instanceof ArrayType array && array.getComponentType().getKind() == TypeKind.LONG);
    }

    /**
     * The reasons why declarations are outside the subset. Code that no proved call executes is checked too, since it
     * must have no way to reach a node.
     */
    List<String> refusals() {
        List<String> reasons = new ArrayList<>();
        for (TypeElement type : source.classes) {
            ClassTree tree = (ClassTree) Source.present(source.declaration(type));
            at(tree, () -> checkClass(type), reasons);
            tree.getMembers().forEach(member -> at(member, () -> checkMember(type, member), reasons));
        }
        return reasons;
    }

    private void at(Tree tree, Runnable check, List<String> reasons) {
        try {
            check.run();
        } catch (Refusal e) {
            reasons.addAll(e.at(source.place(tree)).reasons());
        }
    }

    private void checkClass(TypeElement type) {
        boolean isInner = type.getNestingKind() == NestingKind.MEMBER
                ? !Source.isStatic(type)
                : type.getNestingKind() != NestingKind.TOP_LEVEL;
        if (isInner || !type.getTypeParameters().isEmpty()) {
            throw new Refusal("an inner, local or generic class", "write a static class without type parameters");
        }
        String parent = type.getSuperclass().toString();
        if (type.getKind() == ElementKind.CLASS
                && (!type.getModifiers().contains(Modifier.FINAL)
                        || !parent.matches("java\\.lang\\.(Object|RuntimeException)"))) {
            throw new Refusal("class inheritance", "make the class final, and remove its superclass");
        }
        if (type.getInterfaces().stream().anyMatch(other -> source.ownClass(other) == null)) {
            throw new Refusal("implementing a JDK interface", "implement only the core's interfaces");
        }
    }

    private void checkMember(TypeElement type, Tree member) {
        if (member instanceof BlockTree) {
            throw new Refusal("an initializer block", "initialize fields where they are declared, or in a constructor");
        } else if (member instanceof MethodTree && source.element(member) instanceof ExecutableElement method) {
            boolean isAccessor = method.getParameters().isEmpty()
                    && type.getRecordComponents().stream()
                            .anyMatch(part -> part.getSimpleName().equals(method.getSimpleName()));
            if (isAccessor || OBJECT_METHODS.contains(Source.signature(method))) {
                throw new Refusal("an explicit " + Source.name(method), "keep the implicit one, and use another name");
            }
        } else if (member instanceof VariableTree && source.element(member) instanceof VariableElement field) {
            if (Source.isStatic(field) ? !field.getModifiers().contains(Modifier.FINAL) : Source.isExposed(field)) {
                throw new Refusal(
                        "a public field, or a static one that is not final,", "use a private field of a node");
            }
        }
    }

    /** Whether a field is static and initialized by {@code System.getLogger}, with a string literal or a class name. */
    boolean isLogger(Element field) {
        return source.declaration(field) instanceof VariableTree tree
                && Source.isStatic(field)
                && tree.getInitializer() instanceof MethodInvocationTree call
                && String.valueOf(source.element(call).getEnclosingElement()).equals("java.lang.System")
                && source.tokens(call)
                        .replace(" ", "")
                        .matches("System\\.getLogger\\((\"[\\w.]*\"|\\w+\\.class\\.getName\\(\\))\\)");
    }
}
