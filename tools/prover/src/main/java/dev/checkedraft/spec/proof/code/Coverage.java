package dev.checkedraft.spec.proof.code;

import com.sun.source.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.NestingKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.util.ElementFilter;

/**
 * Checks that the plan accounts for all core code that can run. Each public method must be listed in the plan. Code
 * that is not symbolically executed, such as a static initializer, must match the plan's checksum.
 */
final class Coverage {
    private static final String PACKAGE = "dev.checkedraft.core";

    private final Source source;
    private final CodePlan plan;

    /** The methods and constructors with a body that code outside of the core can call, by name. */
    private final Map<String, ExecutableElement> methods = new TreeMap<>();

    /** The classes and members that code outside of the core can name. */
    private final Set<Element> exposed = new HashSet<>();

    /**
     * The code that runs but is never symbolically executed, by name: static initializers, exception classes and
     * {@code toString} methods.
     */
    private final Map<String, List<Element>> unexecuted = new TreeMap<>();

    /** The reasons found so far for rejecting the sources. */
    private final Set<String> reasons = new LinkedHashSet<>();

    /** The code whose checksums were compared, by name. */
    private final Map<String, List<Element>> compared = new HashMap<>();

    Coverage(Source source, CodePlan plan) {
        this.source = source;
        this.plan = plan;
        Set<String> names = new HashSet<>();
        for (TypeElement type : source.classes) {
            checkName(type, names);
            if (type.getSuperclass().toString().equals("java.lang.RuntimeException")) {
                unexecuted.put(Source.name(type), List.of(type));
            }
            for (ExecutableElement method : ElementFilter.methodsIn(type.getEnclosedElements())) {
                if (Source.signature(method).equals("toString()") && source.declaration(method) != null) {
                    unexecuted.put(Source.name(method), List.of(method));
                }
            }
            if (type.getNestingKind() == NestingKind.TOP_LEVEL) {
                addPublic(type);
            }
            // Only leading loggers are exempt from the checksum. A later logger is still null while the static fields
            // before it are initialized.
            List<Element> running = List.copyOf(ElementFilter.fieldsIn(type.getEnclosedElements()).stream()
                    .filter(field -> Source.isStatic(field) && !isInert(field))
                    .dropWhile(new Subset(source)::isLogger)
                    .toList());
            if (!running.isEmpty()) {
                unexecuted.put(Source.name(type) + ".<clinit>", running);
            }
        }
    }

    /**
     * Rejects a class outside the core's package, or whose simple name is ambiguous. The plan and RaftCode.tla identify
     * classes by simple name.
     */
    private void checkName(TypeElement type, Set<String> names) {
        String name = type.getSimpleName().toString();
        boolean isJdkName = Stream.of("java.lang.", "java.util.", "java.util.function.")
                .map(prefix -> source.elements.getTypeElement(prefix + name))
                .anyMatch(other -> other != null && other.getModifiers().contains(Modifier.PUBLIC));
        if (!source.elements.getPackageOf(type).getQualifiedName().contentEquals(PACKAGE)) {
            refuse(type, "is in another package: put it into " + PACKAGE);
        } else if (isJdkName || !names.add(name)) {
            refuse(type, "has the same name as another core or JDK class: rename it");
        }
    }

    /**
     * Records a public or protected element as exposed. For a class, visits its members too, including inherited ones.
     */
    private void addPublic(Element element) {
        if (!Source.isExposed(element) || source.declaration(element) == null || !exposed.add(element)) {
            return;
        }
        if (element instanceof TypeElement type) {
            source.elements.getAllMembers(type).forEach(this::addPublic);
        } else if (element instanceof ExecutableElement method
                && !method.getModifiers().contains(Modifier.ABSTRACT)
                && !methods.computeIfAbsent(Source.name(method), name -> method).equals(method)) {
            refuse(method, "has the same name as another method: rename it");
        }
    }

    private boolean isInert(VariableElement field) {
        return field.getConstantValue() != null
                || (field.getKind() == ElementKind.ENUM_CONSTANT && isPlainEnum(field.getEnclosingElement()));
    }

    /**
     * Whether an enum declares no constructors or fields, so that creating its constants runs none of the core's code.
     */
    private boolean isPlainEnum(Element type) {
        return type.getEnclosedElements().stream()
                .filter(member -> member.getKind() == ElementKind.CONSTRUCTOR || member.getKind() == ElementKind.FIELD)
                .allMatch(member -> text(member).isEmpty());
    }

    ExecutableElement method(String name) {
        ExecutableElement method = methods.get(name);
        if (method == null) {
            throw new Refusal("proof/RaftCode.json names " + name + ", which is not a public method of the core");
        }
        return method;
    }

    /** The reasons why the plan does not account for these sources; empty if it does. */
    Set<String> refusals() {
        Set<String> proved = plan.proved();
        Set<String> others = new TreeSet<>(plan.withinCalls());
        others.addAll(plan.notCovered());
        others.addAll(plan.assumed().keySet());
        methods.forEach((name, method) -> {
            if (!proved.contains(name) && !others.contains(name)) {
                refuse(method, "is new: specify it in RaftCode.tla, and list it in proof/RaftCode.json");
            } else if (!proved.contains(name) && takesNode(method)) {
                refuse(method, "takes a node as an argument, so it must be one of the calls in proof/RaftCode.json");
            } else if (plan.assumed().containsKey(name)) {
                checkUnchanged(name, List.of(method));
            }
        });
        unexecuted.forEach(this::checkUnchanged);
        source.classes.stream()
                .filter(type -> exposed.contains(type) && !parts(type).isEmpty())
                .forEach(this::checkParts);
        Stream.concat(proved.stream(), others.stream())
                .filter(name -> !compared.containsKey(name))
                .forEach(name -> Refusal.collect(reasons, () -> method(name)));
        for (String loop : plan.loops().keySet()) {
            if (source.loops.stream().map(source::loopName).noneMatch(loop::equals)) {
                reasons.add("proof/RaftCode.json has an invariant for " + loop + ", which is not a loop in the core");
            }
        }
        return reasons;
    }

    /** The names of a record's components, or of a sealed interface's permitted subtypes. */
    private List<String> parts(TypeElement type) {
        return type.getKind() == ElementKind.RECORD
                ? Source.fields(type).stream().map(Object::toString).toList()
                : source.kinds(type).stream()
                        .map(kind -> kind.getSimpleName().toString())
                        .toList();
    }

    private void checkParts(TypeElement type) {
        String names = String.join(", ", parts(type));
        if (!names.equals(plan.parts().get(Source.name(type)))) {
            refuse(
                    type,
                    "has different members than proof/RaftCode.json lists, so RaftCode.tla may omit one: " + names);
        }
    }

    /**
     * Whether a method may have access to a node: a parameter's type mentions {@code RaftNode}, or the receiver is an
     * instance of a class, which unlike a record can be or hold a node.
     */
    private boolean takesNode(ExecutableElement method) {
        return method.getParameters().stream()
                        .anyMatch(one -> one.asType().toString().contains("RaftNode"))
                || (!Source.isStatic(method) && method.getEnclosingElement().getKind() == ElementKind.CLASS);
    }

    /**
     * Records a rejection unless the code's checksum matches the plan's entry for {@code name}. Then checks the methods
     * that the code calls in the same way.
     */
    private void checkUnchanged(String name, List<Element> code) {
        // The plan stores one checksum per name, so two pieces of code must not share a name.
        List<Element> earlier = compared.putIfAbsent(name, code);
        if (earlier != null) {
            if (!earlier.equals(code)) {
                refuse(code.get(0), "has the same name as another method: rename it");
            }
            return;
        }
        Set<String> texts = new TreeSet<>();
        List<Element> called = new ArrayList<>();
        code.forEach(element -> collect(element, texts, called));
        if (code.size() > 1) {
            // Static initializers run in declaration order, so the order is part of the checksum.
            texts.add(code.stream().map(Source::name).toList().toString());
        }
        String checksum = CoreSources.checksum(String.join("\n", texts).getBytes(StandardCharsets.UTF_8))
                .substring(0, 16);
        if (!checksum.equals(plan.assumed().get(name))) {
            refuse(
                    code.get(0),
                    "is new or changed, and the proof does not execute it. If it still does what RaftCode.tla assumes,"
                            + " put \"" + name + "\": \"" + checksum + "\" into \"assumed\" in "
                            + CodeProof.PLAN_ADVICE);
        }
        called.sort(Comparator.comparing(Source::name));
        called.forEach(method -> checkUnchanged(Source.name(method), List.of(method)));
    }

    /**
     * Adds a declaration's checksum input to {@code texts}: its source, the resolved names of the classes and methods
     * that it uses, and the source of the fields that it uses. Adds the methods that it calls to {@code called}.
     */
    private void collect(Element element, Set<String> texts, List<Element> called) {
        Tree tree = source.declaration(element);
        String parameters = element instanceof ExecutableElement method
                ? method.getParameters().toString()
                : "";
        if (tree == null || !texts.add(Source.name(element) + parameters + " " + text(element))) {
            return;
        }
        if (element.getKind() == ElementKind.CONSTRUCTOR && element.getEnclosingElement() instanceof TypeElement type) {
            // A constructor also runs the initializers of the instance fields.
            Source.fields(type).forEach(field -> collect(field, texts, called));
        }
        for (Element used : source.used(tree)) {
            boolean isProvedConstructor =
                    used.getKind() == ElementKind.CONSTRUCTOR && plan.proved().contains(Source.name(used));
            if (used.getKind().isField()) {
                collect(used, texts, called);
            } else if (used instanceof TypeElement || used instanceof ExecutableElement) {
                texts.add(Source.name(used));
            }
            if (isProvedConstructor) {
                addInitializers(used, texts, new HashSet<>());
            } else if (used instanceof ExecutableElement && !used.equals(element)) {
                called.add(used);
            }
        }
    }

    /**
     * Adds to {@code texts} the name of each class whose static initializer this proved code can trigger. The checksum
     * then changes if an edit creates an initialization cycle, in which one class would see another's static field as
     * null.
     */
    private void addInitializers(Element code, Set<String> texts, Set<Element> seen) {
        Tree tree = source.declaration(code);
        if (tree != null && code.getEnclosingElement() instanceof TypeElement owner && seen.add(code)) {
            if (unexecuted.containsKey(Source.name(owner) + ".<clinit>")) {
                texts.add(Source.name(owner));
            }
            source.used(tree).stream()
                    .filter(used -> !(used instanceof TypeElement))
                    .forEach(used -> addInitializers(used, texts, seen));
        }
    }

    /** The source of a declaration, without comments and layout. */
    private String text(Element element) {
        Tree tree = source.declaration(element);
        return tree == null ? "" : source.tokens(tree);
    }

    private void refuse(Element element, String what) {
        Tree tree = source.declaration(element);
        reasons.add((tree == null ? "" : source.place(tree) + ": ") + Source.name(element) + " " + what);
    }
}
