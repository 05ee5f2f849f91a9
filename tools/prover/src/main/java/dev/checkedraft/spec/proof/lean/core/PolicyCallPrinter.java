package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Translation.leanName;

import java.util.List;
import java.util.function.Function;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;

/** Prints the Lean type of the calls that the policy can make, with one constructor for each public kernel method. */
record PolicyCallPrinter(Translation translation, List<ExecutableElement> methods) {
    @SuppressWarnings("InlineFormatString") // too long to read inline
    private static final String MODULE = """
            import Printed.Core
            /-! # The policy's calls. `raft prove --lean` generates this file from the kernel's public methods. -/
            set_option linter.unusedVariables false
            namespace Java

            inductive PolicyCall where
            %s
            def ignore {α : Type} (method : M α) : M Unit := do let _ ← method

            def PolicyCall.run : PolicyCall → M Unit
            %s
            /-- The arguments that are packets. -/
            def PolicyCall.packets : PolicyCall → List Body
            %s
            /-- The arguments that are configurations. -/
            def PolicyCall.voters : PolicyCall → List Voters
            %s""";

    String text() {
        return MODULE.formatted(
                join(methods, this::constructor),
                cases(method -> fill("ignore (Java.# ()#)", leanName(method), arguments(method))),
                cases(method -> concatenation(method, this::packets)),
                cases(method -> concatenation(method, this::voters)));
    }

    private String constructor(ExecutableElement method) {
        return "  | " + leanName(method) + Templates.<VariableElement>join(method.getParameters(), this::binder) + "\n";
    }

    private String binder(VariableElement parameter) {
        TypeMirror type = parameter.asType();
        return fill(" (#_ : #)", nameOf(parameter), translation.types.lean(type, isNullable(type)));
    }

    private String cases(Function<ExecutableElement, String> result) {
        return join(
                methods, method -> fill("  | .## => #\n", leanName(method), arguments(method), result.apply(method)));
    }

    private static String arguments(ExecutableElement method) {
        return join(method.getParameters(), (VariableElement parameter) -> " " + nameOf(parameter) + "_");
    }

    /**
     * The Lean expression that concatenates one list per parameter of a method.
     *
     * @param list gives a parameter's Lean list, or "" to skip the parameter
     */
    private static String concatenation(ExecutableElement method, Function<VariableElement, String> list) {
        List<String> lists = method.getParameters().stream()
                .map(list)
                .filter(text -> !text.isEmpty())
                .toList();
        return lists.isEmpty() ? "[]" : String.join(" ++ ", lists);
    }

    private String packets(VariableElement parameter) {
        TypeMirror type = parameter.asType();
        if (!KernelInterface.isPacket(translation.sources, type)) {
            return "";
        }
        boolean isBody = erasure(type).equals(KernelInterface.PACKET);
        return asList(parameter) + (isBody ? "" : ".map .of" + translation.types.lean(type));
    }

    private String voters(VariableElement parameter) {
        return translation.types.lean(parameter.asType()).equals("Voters") ? asList(parameter) : "";
    }

    private static String asList(VariableElement parameter) {
        return fill(isNullable(parameter.asType()) ? "#_.toList" : "[#_]", nameOf(parameter));
    }
}
