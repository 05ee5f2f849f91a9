package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isStatic;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Symbols.present;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Translates the safety kernel, and checks that its public members give callers no more power than the theorem models.
 * Only values cross this interface, so no caller shares mutable state with the kernel or runs code within it. The one
 * exception is the lease clock.
 */
final class KernelInterface {
    static final String PACKAGE = "dev.checkedraft.kernel";
    static final String PACKET = PACKAGE + ".Body";
    private static final String KERNEL = PACKAGE + ".Kernel";

    /** The methods of the class Kernel that {@code Trusted/Server/Cluster.lean} calls. */
    static final Set<String> MODELED = Set.of(
            "Kernel_new",
            "Kernel_invokeWrite",
            "Kernel_invokeRead",
            "Kernel_invokeAdmin",
            "Kernel_addSnapshot",
            "Kernel_addCopy",
            "Kernel_compact",
            "Kernel_deleteSnapshot",
            "Kernel_saved",
            "Kernel_takeWrite",
            "Kernel_takeEffects");

    /** The getters with which the API layer connects the policy and the tracer. */
    private static final Set<String> GETTERS = Set.of("Kernel_controls", "Kernel_observedCore");

    private final Translation translation;
    private final JavaSources sources;
    private final List<ExecutableElement> policyMethods = new ArrayList<>();

    KernelInterface(Translation translation) {
        this.translation = translation;
        sources = translation.sources;
        // The core's claim excludes overflow only in the methods translated so far, so all later ones must use exact
        // arithmetic.
        translation.requiresExactArithmetic = true;
    }

    /**
     * Adds all of the kernel's classes to a translation of the core. Returns the kernel's methods that the server's
     * untrusted policy can call.
     *
     * @throws IllegalArgumentException if the kernel uses unsupported Java
     */
    static List<ExecutableElement> translate(Translation translation) {
        KernelInterface kernel = new KernelInterface(translation);
        for (TypeElement type : translation.sources.types()) {
            if (erasure(type.asType()).startsWith(PACKAGE + ".")) {
                type.getEnclosedElements().forEach(kernel::add);
            }
        }
        return List.copyOf(kernel.policyMethods);
    }

    /** Translates and checks one member of a kernel type. The generated members of records and enums need neither. */
    void add(Element member) {
        Tree declaration = sources.declaration(member);
        if (declaration == null) {
            return;
        }
        sources.at(declaration, () -> {
            if (Symbols.owner(member).getKind() == ElementKind.CLASS) {
                translateMember(member);
            } else {
                checkValueMember(member);
            }
            return member;
        });
    }

    private void translateMember(Element member) {
        boolean isPublic = member.getModifiers().contains(Modifier.PUBLIC);
        require(!isPublic || !member.getKind().isField(), "a public field in the kernel");
        if (member instanceof ExecutableElement method) {
            Translation.Definition definition = translation.define(method);
            if (isPublic && erasure(Symbols.owner(method).asType()).equals(KERNEL)) {
                checkApiMethod(method, definition);
            } else if (isPublic) {
                checkPolicyMethod(method);
                policyMethods.add(method);
            }
        }
    }

    /**
     * Checks a member of one of the kernel's records, enums or interfaces. The policy can use such members, but the
     * theorem does not model them as calls, so they must not reach the kernel's state or supply a packet.
     */
    private void checkValueMember(Element member) {
        if (member instanceof ExecutableElement method && isWritten(method)) {
            List<VariableElement> inputs = new ArrayList<>(method.getParameters());
            inputs.addAll(Symbols.fields(Symbols.owner(method)));
            require(
                    inputs.stream().noneMatch(input -> contains(input.asType(), this::isClass)),
                    "a method of a record, enum or interface that can reach the kernel");
            require(
                    !containsPacket(method.getReturnType()),
                    "a method of a record, enum or interface that returns a packet");
        } else if (member.getKind() == ElementKind.FIELD && isStatic(member)) {
            require(!containsPacket(member.asType()), "a constant packet");
        }
    }

    /** Whether a method is written in the source, unlike the constructor that javac generates for a record. */
    private boolean isWritten(ExecutableElement method) {
        Tree tree = present(sources.declaration(method));
        return sources.end(tree) > sources.start(tree);
    }

    private boolean isClass(TypeMirror type) {
        TypeElement own = sources.ownType(type);
        return own != null && own.getKind() == ElementKind.CLASS;
    }

    private void checkApiMethod(ExecutableElement method, Translation.Definition definition) {
        if (GETTERS.contains(definition.name())) {
            require(
                    !definition.writes() && method.getParameters().isEmpty(),
                    "a getter with side effects or parameters");
        } else {
            require(
                    MODELED.contains(definition.name()),
                    "a public method that Trusted/Server/Cluster.lean never calls");
            checkSignature(method);
        }
    }

    private void checkPolicyMethod(ExecutableElement method) {
        require(
                method.getKind() == ElementKind.METHOD && !isStatic(method),
                "a public constructor or static method outside the class Kernel");
        checkSignature(method);
        require(!containsPacket(method.getReturnType()), "giving the policy a packet, which it could pass as received");
    }

    private void checkSignature(ExecutableElement method) {
        for (VariableElement parameter : method.getParameters()) {
            String type = erasure(parameter.asType());
            if (type.equals("java.util.function.LongSupplier")) {
                require(
                        method.getKind() == ElementKind.CONSTRUCTOR
                                && nameOf(parameter).equals("nanoClock"),
                        "a LongSupplier other than the kernel's nanoClock");
            } else if (type.equals("java.util.List")) {
                require(
                        translation.types.lean(parameter.asType()).equals("(List Jdk.Str)") && isOnlyRead(parameter),
                        "a caller's list, except for iterating over or copying a list of strings");
            } else {
                require(isImmutable(parameter.asType()), "a public method that takes a " + type);
            }
        }
        TypeMirror result = method.getReturnType();
        require(
                result.getKind() == TypeKind.VOID || isImmutable(result),
                "a public method that returns a " + erasure(result));
    }

    /**
     * Whether values of a type are immutable. Records count, because {@link Checksums} covers the constructors that
     * copy their lists.
     */
    private boolean isImmutable(TypeMirror type) {
        if (sources.ownType(type) == null || translation.types.isObject(type)) {
            return type.getKind().isPrimitive() || erasure(type).equals("java.lang.String");
        }
        translation.types.value(type);
        return true;
    }

    private boolean isOnlyRead(VariableElement list) {
        for (TreePath node : sources.nodes()) {
            if (node.getLeaf() instanceof IdentifierTree name
                    && name.getName().equals(list.getSimpleName())
                    && Objects.equals(list, sources.variable(name))) {
                Tree use = present(node.getParentPath()).getLeaf();
                boolean isCopy = use instanceof MethodInvocationTree
                        && sources.jdkSignature(use).equals("List.copyOf(Collection)");
                if (!isCopy && !(use instanceof EnhancedForLoopTree)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean containsPacket(TypeMirror type) {
        return contains(type, part -> isPacket(sources, part));
    }

    private boolean contains(TypeMirror type, Predicate<TypeMirror> isWanted) {
        TypeElement own = sources.ownType(type);
        if (own == null) {
            return type instanceof DeclaredType generic
                    && generic.getTypeArguments().stream().anyMatch(argument -> contains(argument, isWanted));
        }
        return isWanted.test(type)
                || own.getPermittedSubclasses().stream().anyMatch(subtype -> contains(subtype, isWanted))
                || own.getRecordComponents().stream().anyMatch(component -> contains(component.asType(), isWanted));
    }

    /** Whether a type is a packet type: the kernel's interface {@code Body}, or one of its subtypes. */
    static boolean isPacket(JavaSources sources, TypeMirror type) {
        TypeElement own = sources.ownType(type);
        return erasure(type).equals(PACKET)
                || (own != null && own.getInterfaces().stream().anyMatch(parent -> isPacket(sources, parent)));
    }
}
