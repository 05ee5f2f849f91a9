package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Lambda;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Symbolically executes method and constructor calls. The core's methods are inlined, and JDK methods are modeled by
 * {@link Library}.
 */
final class Executor {
    /** Replaces the execution of a method by its proved contract. */
    interface Shortcut {
        /** The result of a call according to the method's contract; empty if the method must be executed instead. */
        Optional<Value> call(Value object, ExecutableElement method, List<Value> arguments);
    }

    final Source source;
    final Subset subset;
    final SymbolicMachine machine;
    final Library library;
    Shortcut shortcut = (object, method, arguments) -> Optional.empty();

    /** Looks up the plan's invariant for a loop. It returns null if the invariant is to be guessed. */
    Function<Loop, Loop.@Nullable Invariant> invariants = loop -> null;

    final Origins origins;

    /**
     * The reasons why statements were rejected as unsupported. Execution skips such a statement and continues, but only
     * to find more reasons: the resulting checks and facts are meaningless.
     */
    final Set<String> refusals = new LinkedHashSet<>();

    /** The methods, constructors and lambdas on the call stack, for detecting recursion. */
    private final Set<Tree> running = new HashSet<>();

    Executor(Source source, SymbolicMachine machine) {
        this.source = source;
        this.subset = new Subset(source);
        this.machine = machine;
        this.library = new Library(machine);
        this.origins = new Origins(source);
    }

    /** Calls a method or a constructor. The receiver is ignored unless it is an instance method. */
    Value call(Value receiver, ExecutableElement method, List<Value> arguments) {
        if (method.isVarArgs() || (!method.getTypeParameters().isEmpty() && source.declaration(method) != null)) {
            throw new Refusal("a call of " + Source.name(method), "avoid varargs and type parameters");
        } else if (!Source.hasReceiver(method)) {
            return source.declaration(method) instanceof MethodTree tree
                    ? run(UNKNOWN, tree, arguments)
                    : library.call(method, arguments);
        }
        return machine.each(
                receiver,
                object -> shortcut.call(object, method, arguments)
                        .orElseGet(() -> machine.opened(object, one -> dispatch(one, method, arguments))));
    }

    private Value dispatch(Value object, ExecutableElement called, List<Value> arguments) {
        boolean isAbstract = called.getModifiers().contains(Modifier.ABSTRACT);
        if (object instanceof Lambda lambda && isAbstract && source.declaration(called) == null) {
            return lambda.body().apply(arguments);
        }
        if (!(machine.content(object) instanceof Rec rec)) {
            return library.call(object, called, arguments);
        }
        List<ExecutableElement> overriding = ElementFilter.methodsIn(source.elements.getAllMembers(rec.type())).stream()
                .filter(other -> source.elements.overrides(other, called, rec.type()))
                .filter(other -> !other.getModifiers().contains(Modifier.ABSTRACT))
                .toList();
        if (overriding.size() > 1) {
            throw new Refusal("overriding " + Source.name(called) + " twice", "override it only in the class");
        }
        ExecutableElement method = overriding.isEmpty() ? called : overriding.get(0);
        if (source.declaration(method) instanceof MethodTree tree) {
            return run(object, tree, arguments);
        }
        String name = method.getSimpleName().toString();
        boolean isAccessor =
                object instanceof Rec && arguments.isEmpty() && rec.fields().containsKey(name);
        return isAccessor ? rec.field(name) : library.call(object, method, arguments);
    }

    private Value run(Value self, MethodTree method, List<Value> arguments) {
        Element element = source.element(method);
        if (method.getBody() == null) {
            throw new Refusal("a call of " + Source.name(element) + ", which has no body,", "add a body");
        }
        return enter(method, self, Map.of(), method.getParameters(), arguments, frame -> {
            if (element.getKind() == ElementKind.CONSTRUCTOR) {
                construct((TypeElement) Source.present(element.getEnclosingElement()), method, frame);
            } else {
                new Statements(frame).run(method.getBody());
            }
        });
    }

    /** Runs the body of a method, constructor or lambda in a frame of its own. */
    Value enter(
            Tree code,
            Value self,
            Map<Element, Value> captured,
            List<? extends VariableTree> parameters,
            List<Value> arguments,
            Consumer<Frame> body) {
        if (!running.add(code)) {
            throw new Refusal("recursion", "write a loop");
        }
        String place = machine.place;
        Site site = machine.site;
        List<Cell> locals = new ArrayList<>();
        try {
            Value result = machine.scope(exit -> {
                Frame frame = new Frame(this, self, exit, locals);
                captured.forEach(frame::declare);
                for (int k = 0; k < parameters.size(); k++) {
                    frame.declare(source.element(parameters.get(k)), arguments.get(k));
                }
                body.accept(frame);
            });
            locals.forEach(machine.store::remove);
            machine.place = place;
            machine.site = site;
            refuseAtEnd();
            return result;
        } catch (RuntimeException e) {
            refuseAtEnd();
            throw e;
        } finally {
            running.remove(code);
        }
    }

    /** When the outermost call returns or throws, throws a {@link Refusal} if any statement was rejected. */
    private void refuseAtEnd() {
        if (running.size() == 1) {
            Refusal.throwFor(refusals);
        }
    }

    private void construct(TypeElement type, MethodTree constructor, Frame frame) {
        List<? extends StatementTree> body = constructor.getBody().getStatements();
        // javac has made the call of this(...) or super() explicit.
        var first = (MethodInvocationTree) ((ExpressionStatementTree) body.get(0)).getExpression();
        boolean delegates = source.element(first).getEnclosingElement() == type;
        boolean isCompact = !delegates && type.getKind() == ElementKind.RECORD;
        Map<String, Value> fields = new LinkedHashMap<>();
        if (delegates) {
            frame.self = new Expressions(frame).value(first);
        } else if (!type.getSuperclass().toString().matches("java\\.lang\\.(Object|Record)")) {
            throw new Refusal("an exception that is not thrown immediately", "write throw new");
        } else if (!isCompact) {
            Source.fields(type).forEach(field -> fields.put(field.toString(), initial(field.asType())));
            frame.self = new Ref(machine.allocate(new Rec(type, fields)));
            for (Tree member : ((ClassTree) Source.present(source.declaration(type))).getMembers()) {
                if (member instanceof VariableTree field
                        && field.getInitializer() != null
                        && fields.containsKey(field.getName().toString())) {
                    machine.place = source.place(field);
                    setField(frame.self, source.element(field), new Expressions(frame).value(field.getInitializer()));
                }
            }
        }
        frame.isConstructor = true;
        body.stream().skip(1).forEach(new Statements(frame)::run);
        if (isCompact) {
            // A compact constructor ends by assigning its parameters to the fields. Any earlier use of "this" was
            // rejected.
            for (VariableTree one : constructor.getParameters()) {
                fields.put(
                        one.getName().toString(), machine.read(Source.present(frame.locals.get(source.element(one)))));
            }
            frame.self = new Rec(type, fields);
        }
        machine.leave(frame.returns, frame.self);
    }

    private static Value initial(TypeMirror type) {
        if (type.getKind() == TypeKind.BOOLEAN) {
            return new Prim(Term.FALSE);
        }
        return type.getKind().isPrimitive() ? new Prim(Arithmetic.ZERO) : Value.NULL;
    }

    void setField(Value owner, Element field, Value value) {
        machine.each(owner, object -> {
            if (!(object instanceof Ref ref && machine.read(ref.cell()) instanceof Rec old)) {
                throw new Refusal("an assignment to " + Source.name(field), "write a compact constructor");
            }
            machine.write(
                    ref.cell(), old.map((name, was) -> field.getSimpleName().contentEquals(name) ? value : was));
            return NEVER;
        });
    }
}
