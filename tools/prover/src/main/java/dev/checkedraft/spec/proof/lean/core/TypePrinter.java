package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.fields;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isStatic;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Symbols.present;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Maps Java types to Lean types, and declares each of the core's own types on first use. */
final class TypePrinter {
    /**
     * Lean names that the translation and the claim use. A Java type with such a name would shadow it, and is rejected.
     */
    private static final Set<String> RESERVED =
            Set.of("Jdk", "Str", "Int", "Nat", "Bool", "Unit", "List", "Option", "True", "Inhabited", "DecidableEq");

    private static final String DERIVING = "  deriving Inhabited, DecidableEq\n";

    private final JavaSources sources;
    private final HeapLayout heap = new HeapLayout();
    private final Set<TypeElement> begun = new HashSet<>();
    private final Map<TypeElement, String> declarations = new LinkedHashMap<>();

    TypePrinter(JavaSources sources) {
        this.sources = sources;
    }

    /** The declarations of all types used so far, and the heap. */
    String text() {
        return String.join("\n", declarations.values()) + "\n" + heap.text();
    }

    String lean(TypeMirror type, boolean nullable) {
        return nullable ? "(Option " + lean(type) + ")" : lean(type);
    }

    String lean(TypeMirror type) {
        return switch (erasure(type)) {
            case "int", "long", "char" -> "Int";
            case "boolean" -> "Bool";
            case "void" -> "Unit";
            case "java.lang.String" -> "Jdk.Str";
            case "long[]", "java.lang.String[]" -> "(List " + lean(((ArrayType) type).getComponentType()) + ")";
            case "java.util.List",
                    "java.util.ArrayList",
                    "java.util.Collection",
                    "java.util.Deque",
                    "java.util.ArrayDeque" -> "(List " + value(argument(type, 0)) + ")";
            case "java.util.function.LongSupplier" -> heap.addClock();
            case "java.lang.Runnable" -> "(M Unit)";
            case "java.util.function.ToLongFunction" -> "(" + value(argument(type, 0)) + " → M Int)";
            default -> store(type) == null ? own(type) : "Jdk.Ref";
        };
    }

    /**
     * Like {@link #lean}, but rejects a type that is not a pure value. A value reaches no mutable state, so its
     * {@code equals} is Lean's equality.
     */
    String value(TypeMirror type) {
        String lean = lean(type);
        TypeElement own = sources.ownType(type);
        boolean isValue = own == null
                ? type.getKind().isPrimitive()
                        || Set.of("java.lang.String", "java.util.List").contains(erasure(type))
                : !isObject(type);
        require(isValue, "comparing, printing or collecting a " + erasure(type));
        if (own != null) {
            own.getRecordComponents().forEach(component -> value(component.asType()));
            own.getPermittedSubclasses().forEach(this::value);
        }
        return lean;
    }

    /** Whether this is one of the core's mutable classes. */
    boolean isObject(TypeMirror type) {
        return sources.ownType(type) != null && lean(type).equals("Unit");
    }

    /** The part of the heap that holds the sets or maps of this type; null for other types. */
    @Nullable
    String store(TypeMirror type) {
        if (!erasure(type).matches("java\\.util\\.(Tree)?(Set|Map)")) {
            return null;
        }
        require(erasure(argument(type, 0)).equals("java.lang.String"), "keys other than strings");
        if (erasure(type).endsWith("Set")) {
            heap.addStore("sets", "(List Jdk.Str)");
            return "sets";
        }
        require(sources.ownType(argument(type, 1)) != null, "the type " + type);
        String values = value(argument(type, 1));
        heap.addStore("maps" + values, "(Jdk.Str → Option " + values + ")");
        return "maps" + values;
    }

    /** The implementations of an interface in source order. javac's own order depends on its version. */
    List<TypeElement> cases(TypeElement type) {
        String name = erasure(type.asType());
        return sources.types().stream()
                .filter(other -> other.getInterfaces().stream()
                        .anyMatch(parent -> erasure(parent).equals(name)))
                .flatMap(other -> isSealedInterface(other) ? cases(other).stream() : Stream.of(other))
                .toList();
    }

    private static boolean isSealedInterface(TypeElement type) {
        return type.getKind().isInterface() && type.getModifiers().contains(Modifier.SEALED);
    }

    private String own(TypeMirror mirror) {
        TypeElement type = sources.ownType(mirror);
        if (type == null) {
            throw new Unsupported("the type " + erasure(mirror));
        }
        if (!declarations.containsKey(type)) {
            require(begun.add(type), "the recursive type " + type.getSimpleName());
            ClassTree tree = (ClassTree) present(sources.declaration(type));
            declarations.put(type, sources.at(tree, () -> declare(type, tree)));
        }
        return type.getKind() == ElementKind.CLASS ? "Unit" : nameOf(type);
    }

    private String declare(TypeElement type, ClassTree tree) {
        String name = nameOf(type);
        require(name.matches("[A-Z].*") && !RESERVED.contains(name), "a type named " + name);
        require(type.getTypeParameters().isEmpty(), "a generic type");
        require(!type.getNestingKind().isNested() || isStatic(type), "an inner class");
        for (Tree member : tree.getMembers()) {
            require(!(member instanceof BlockTree), "an initializer block");
            if (member instanceof MethodTree method) {
                require(!method.getName().toString().matches("equals|finalize"), "overriding " + method.getName());
            }
        }
        for (RecordComponentElement component : type.getRecordComponents()) {
            require(sources.declaration(component.getAccessor()) == null, "an explicit record accessor");
        }
        for (TypeMirror parent : type.getInterfaces()) {
            require(sources.ownType(parent) != null, "implementing " + erasure(parent));
        }
        return switch (type.getKind()) {
            case RECORD -> structure(name, type) + DERIVING;
            case ENUM -> enumeration(name, type);
            case INTERFACE -> sum(name, type);
            default -> object(name, type);
        };
    }

    private String structure(String name, TypeElement type) {
        return "structure " + name + " where\n"
                + join(fields(type), field -> fill("  «#» : #\n", nameOf(field), fieldType(field)));
    }

    private static String enumeration(String name, TypeElement type) {
        String constants = join(
                type.getEnclosedElements(),
                (Element member) -> member.getKind() == ElementKind.ENUM_CONSTANT ? "  | «" + member + "»\n" : "");
        return "inductive " + name + " where\n" + constants + DERIVING;
    }

    /** Declares a sealed interface as a Lean inductive type, with a test and a projection for each of its records. */
    private String sum(String name, TypeElement type) {
        require(
                type.getModifiers().contains(Modifier.SEALED)
                        && cases(type).stream().allMatch(Symbols::isRecord),
                "a sealed interface with a subtype that is not a record");
        List<String> records =
                cases(type).stream().map(record -> lean(record.asType())).toList();
        String constructors = join(records, record -> fill("  | of# (value : #)\n", record, record));
        String accessors = join(records, record -> """
                def %1$s.is%2$s : %1$s → Bool | .of%2$s _ => true | _ => false
                def %1$s.as%2$s : %1$s → %2$s | .of%2$s value => value | _ => default
                """.formatted(name, record));
        return "inductive " + name + " where\n" + constructors + DERIVING + accessors;
    }

    private String object(String name, TypeElement type) {
        require(
                type.getModifiers().contains(Modifier.FINAL)
                        && erasure(type.getSuperclass()).equals("java.lang.Object"),
                "a class that has a superclass or is not final");
        heap.addObject(name);
        fields(type).forEach(field -> heap.addField(name, nameOf(field), fieldType(field)));
        return structure(name + "_Fields", type) + "  deriving Inhabited\n";
    }

    private String fieldType(VariableElement field) {
        return sources.at(present(sources.declaration(field)), () -> lean(field.asType(), isNullable(field.asType())));
    }

    private static TypeMirror argument(TypeMirror type, int position) {
        List<? extends TypeMirror> arguments = ((DeclaredType) type).getTypeArguments();
        require(position < arguments.size(), "a raw type");
        return arguments.get(position);
    }
}
