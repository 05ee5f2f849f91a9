package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import java.util.List;
import java.util.Locale;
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
import javax.lang.model.util.ElementFilter;
import org.checkerframework.checker.nullness.qual.NonNull;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Simple queries on javac's elements and types. */
final class Symbols {
    private Symbols() {}

    /** Asserts that a result is not null, where javac's API allows null but code that compiles always has a value. */
    static <T> @NonNull T present(@Nullable T result) {
        if (result == null) {
            throw new IllegalStateException("expected a result from javac, found null");
        }
        return result;
    }

    /**
     * An element's simple name, for use in Lean. Names with underscores are rejected, which leaves that character to
     * the translator's own names.
     */
    static String nameOf(Element element) {
        String name = element.getSimpleName().toString();
        require(name.matches("[A-Za-z][A-Za-z0-9]*"), "the name " + name);
        // Prefix a packet's name, since some packets are named like the core messages that they carry.
        boolean isPacket = isRecord(element)
                && present(element.getEnclosingElement()).getSimpleName().contentEquals("Body");
        return isPacket ? "Body" + name : name;
    }

    static TypeElement owner(Element member) {
        return (TypeElement) present(member.getEnclosingElement());
    }

    /** The instance fields that a type declares. */
    static List<VariableElement> fields(Element type) {
        return ElementFilter.fieldsIn(type.getEnclosedElements()).stream()
                .filter(field -> !isStatic(field))
                .toList();
    }

    static boolean isStatic(Element element) {
        return element.getModifiers().contains(Modifier.STATIC);
    }

    static boolean isRecord(Element type) {
        return type.getKind() == ElementKind.RECORD;
    }

    /**
     * Whether a type is annotated {@code Nullable}. The annotation is not trusted: a null that reaches an unannotated
     * variable makes the call {@code stuck}.
     */
    static boolean isNullable(TypeMirror type) {
        return type.getAnnotationMirrors().stream()
                .anyMatch(annotation -> erasure(annotation.getAnnotationType()).endsWith(".Nullable"));
    }

    /** The qualified name, without type arguments and annotations. */
    static String erasure(TypeMirror type) {
        return switch (type.getKind()) {
            case ARRAY -> erasure(((ArrayType) type).getComponentType()) + "[]";
            case DECLARED -> ((DeclaredType) type).asElement().toString();
            case TYPEVAR -> "java.lang.Object";
            default -> type.getKind().name().toLowerCase(Locale.ROOT);
        };
    }

    /** Identifies a method or constructor, as in {@code List.get(int)}. ArrayList counts as List. */
    static String signature(ExecutableElement method) {
        String parameters = method.getParameters().stream()
                .map(parameter -> erasure(parameter.asType()))
                .collect(Collectors.joining(","));
        return (owner(method) + "." + method.getSimpleName() + "(" + parameters + ")")
                .replaceAll("\\bjava\\.(lang|util)\\.", "")
                .replaceFirst("^ArrayList\\.", "List.");
    }
}
