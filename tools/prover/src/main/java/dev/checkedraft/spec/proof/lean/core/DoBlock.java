package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The Lean {@code do} block of one method while it is printed: its lines, local variables and effects so far. */
final class DoBlock {
    final Translation translation;
    final ExecutableElement method;

    /** The fields that a constructor has yet to assign. */
    final Set<Element> unassigned = new HashSet<>();

    /** The number of printed operations that may change the heap. */
    int writes = 0;

    int writesBeforeStatement = 0;
    boolean inLambda = false;

    private final List<String> lines = new ArrayList<>();
    private final Map<Element, Operand> locals = new HashMap<>();
    private final Map<String, Integer> nameCounts = new HashMap<>();
    private int depth = 0;

    DoBlock(Translation translation, ExecutableElement method) {
        this.translation = translation;
        this.method = method;
    }

    boolean isConstructor() {
        return method.getKind() == ElementKind.CONSTRUCTOR;
    }

    /** Whether the next line is outside all branches and loops. */
    boolean isUnconditional() {
        return depth == 1;
    }

    /** The operand for Java's {@code this}. Rejects a use in a constructor before all fields are assigned. */
    Operand self() {
        require(unassigned.isEmpty(), "using an object before all its fields are assigned");
        return new Operand(
                isConstructor() ? "()" : "self", Symbols.owner(method).asType());
    }

    /**
     * Declares a local variable, with a unique Lean name. The name's underscore keeps it from shadowing Lean's own
     * names.
     */
    Operand declare(Element variable, boolean nullable) {
        int count = nameCounts.getOrDefault(nameOf(variable), 0) + 1;
        nameCounts.put(nameOf(variable), count);
        String name = nameOf(variable) + (count == 1 ? "_" : "_" + count);
        Operand local = new Operand(name, variable.asType(), nullable, translation.mutability.isOwner(variable));
        locals.put(variable, local);
        return local;
    }

    /** The operand for a local variable or parameter; null if the variable is a field. */
    @Nullable
    Operand local(Element variable) {
        return locals.get(variable);
    }

    void emit(String line) {
        lines.add("  ".repeat(depth) + line);
    }

    void emitWrite(String line) {
        writes++;
        emit(line);
    }

    /** Evaluates an operand only for its effects. */
    void discard(Operand operand) {
        if (operand.code().contains("←")) {
            emit("let _ := " + operand.code());
        }
    }

    /** Emits a line, and an indented block below it. In Lean, a block must end with an action. */
    void nest(String head, Runnable body) {
        emit(head);
        int start = lines.size();
        depth++;
        body.run();
        if (lines.size() == start || lines.getLast().strip().startsWith("let ")) {
            emit("pure ()");
        }
        depth--;
    }

    String text() {
        return String.join("\n", lines) + "\n";
    }
}
