package dev.checkedraft.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Lists what a compiled class uses, with type names relative to {@code dev/checkedraft} and nested types after a slash. */
final class ClassUses {
    private final ClassNode type = new ClassNode();
    private final Set<String> uses = new TreeSet<>();

    ClassUses(Path file) throws IOException {
        new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_DEBUG);
        uses.add("extends " + shorten(type.superName));
        type.interfaces.forEach(parent -> uses.add("extends " + shorten(parent)));
        type.fields.forEach(this::addField);
        type.methods.forEach(this::addMethod);
    }

    /** The simple name of the top-level class. */
    String topLevelName() {
        return type.name.replaceAll(".*/|\\$.*", "");
    }

    /**
     * The fields and methods that it refers to, as {@code kernel/Body/Vote.message}, and language features such as
     * {@code catch} and {@code extends java/lang/Record}.
     */
    Set<String> uses() {
        return uses;
    }

    private void addField(FieldNode field) {
        boolean isShared = has(field.access, Opcodes.ACC_STATIC) || has(type.access, Opcodes.ACC_ENUM);
        boolean isConstant = has(field.access, Opcodes.ACC_FINAL) && field.desc.matches(".|Ljava/lang/String;");
        if (isShared && !isConstant && !has(field.access, Opcodes.ACC_ENUM | Opcodes.ACC_SYNTHETIC)) {
            uses.add("shared state " + field.name);
        }
    }

    private void addMethod(MethodNode method) {
        if (has(method.access, Opcodes.ACC_NATIVE) || method.name.equals("finalize")) {
            uses.add("native method or finalizer " + method.name);
        }
        // For a switch on an enum, javac generates a class with exception handlers.
        if (!method.tryCatchBlocks.isEmpty() && !has(type.access, Opcodes.ACC_SYNTHETIC)) {
            uses.add("catch");
        }
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof MethodInsnNode call) {
                addMember(call.owner, call.name, call.desc);
            } else if (instruction instanceof FieldInsnNode field) {
                addMember(field.owner, field.name, field.desc);
            } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
                for (Object argument : dynamic.bsmArgs) {
                    if (argument instanceof Handle target) {
                        addMember(target.getOwner(), target.getName(), target.getDesc());
                    }
                }
            }
        }
    }

    private void addMember(String owner, String name, String descriptor) {
        uses.add((owner.startsWith("[") ? "array" : shorten(owner)) + "." + name);
        if (descriptor.endsWith(")Ldev/checkedraft/core/Ready;")) {
            uses.add("core step");
        }
    }

    private static String shorten(String type) {
        return type.replaceFirst("^dev/checkedraft/", "").replace('$', '/');
    }

    private static boolean has(int access, int flags) {
        return (access & flags) != 0;
    }
}
