package dev.checkedraft.spec.evaluation;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;

/**
 * Lets an {@link Evaluator}'s copy of TLC compare a configuration, which is a set of sets, with a string or a number. They
 * differ, and the configuration sorts last. Every other comparison of two types remains an error, as in TLC.
 */
public final class Configurations {
    private static final Set<String> COMPARISONS = Set.of("equals", "compareTo");
    private static final Map<String, Set<String>> PATCHED = Map.of(
            "tlc2.value.impl.StringValue", COMPARISONS,
            "tlc2.value.impl.IntValue", COMPARISONS,
            "tlc2.value.impl.SetEnumValue", COMPARISONS,
            "tlc2.module.Strings", Set.of("member"),
            "tlc2.module.Naturals", Set.of("member"),
            "tlc2.module.Integers", Set.of("member"),
            "tlc2.value.impl.IntervalValue", Set.of("member"));

    private Configurations() {}

    /** 1 if only the first is a configuration, -1 if only the second is, and 0 if TLC should decide. */
    public static int order(Object a, Object b) {
        if (isScalar(a)) {
            return isConfiguration(b) ? -1 : 0;
        }
        return isScalar(b) && isConfiguration(a) ? 1 : 0;
    }

    /** Whether a value is a set of sets. The patched classes call this method and {@link #order}, so both are public. */
    public static boolean isConfiguration(Object value) {
        return value instanceof SetEnumValue set
                && set.elems.size() > 0
                && set.elems.elementAt(0) instanceof SetEnumValue;
    }

    private static boolean isScalar(Object value) {
        return value instanceof StringValue || value instanceof IntValue;
    }

    /**
     * Makes a class's comparisons, which are final, ask this class first.
     *
     * @throws IllegalStateException if the class lacks one of them, as it may in another version of TLC
     */
    static byte[] patch(String type, byte[] bytes) {
        if (!PATCHED.containsKey(type)) {
            return bytes;
        }
        Set<String> missing = new TreeSet<>(PATCHED.get(type));
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor patcher = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String generic, String[] thrown) {
                MethodVisitor method = super.visitMethod(access, name, descriptor, generic, thrown);
                if (PATCHED.get(type).contains(name)) {
                    missing.remove(name);
                    Label original = new Label();
                    ask(method, name);
                    method.visitJumpInsn(Opcodes.IFEQ, original);
                    if (name.equals("compareTo")) {
                        ask(method, name);
                    } else {
                        method.visitInsn(Opcodes.ICONST_0);
                    }
                    method.visitInsn(Opcodes.IRETURN);
                    method.visitLabel(original);
                    method.visitFrame(Opcodes.F_SAME, 0, new Object[0], 0, new Object[0]);
                }
                return method;
            }
        };
        new ClassReader(bytes).accept(patcher, 0);
        if (!missing.isEmpty()) {
            throw new IllegalStateException(type + " lacks the methods " + missing + ": use the pinned version of TLC");
        }
        return writer.toByteArray();
    }

    /** Emits a call that leaves 0 on the stack if TLC's own code should decide. */
    private static void ask(MethodVisitor method, String name) {
        String owner = Type.getInternalName(Configurations.class);
        if (name.equals("member")) {
            method.visitVarInsn(Opcodes.ALOAD, 1);
            method.visitMethodInsn(Opcodes.INVOKESTATIC, owner, "isConfiguration", "(Ljava/lang/Object;)Z", false);
        } else {
            method.visitVarInsn(Opcodes.ALOAD, 0);
            method.visitVarInsn(Opcodes.ALOAD, 1);
            method.visitMethodInsn(
                    Opcodes.INVOKESTATIC, owner, "order", "(Ljava/lang/Object;Ljava/lang/Object;)I", false);
        }
    }
}
