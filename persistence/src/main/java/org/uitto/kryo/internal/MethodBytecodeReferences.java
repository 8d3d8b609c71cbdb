package org.uitto.kryo.internal;

import com.esotericsoftware.asm.ClassVisitor;
import com.esotericsoftware.asm.Handle;
import com.esotericsoftware.asm.Label;
import com.esotericsoftware.asm.MethodVisitor;
import com.esotericsoftware.asm.Opcodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The instance fields and methods that one method uses, read from its bytecode. A field is named {@code owner.name}, a method
 * {@code owner.name(descriptor)}, with the owner in the JVM's internal form.
 */
final class MethodBytecodeReferences extends MethodVisitor {
    /** Calls that may stand between the read of a field and the jump that tests whether it has a value. */
    private static final Set<String> QUERIES = Set.of("isEmpty", "size", "get", "containsKey", "isPresent", "isNaN");

    private static final Set<Integer> TESTS = Set.of(
            Opcodes.IFNULL,
            Opcodes.IFNONNULL,
            Opcodes.IFEQ,
            Opcodes.IFNE,
            Opcodes.IFLT,
            Opcodes.IFGE,
            Opcodes.IF_ICMPEQ,
            Opcodes.IF_ICMPNE);

    /** Calls whose result equals their argument. */
    private static final Pattern COPIES =
            Pattern.compile(".*\\.(copyOf|clone)|java/util/.*\\.(<init>|requireNonNull|unmodifiable.*)");

    final String name;
    final String id;
    final boolean isPrivate;
    final boolean isVoid;

    /** Fields that are read, other than to clear them. */
    final Set<String> reads = new HashSet<>();

    final Set<String> writes = new HashSet<>();

    /** Fields that are compared with null, zero or a constant right after they are read. */
    final Set<String> tests = new HashSet<>();

    /** Methods that are called, and the bodies of lambdas that are created. */
    final Set<String> calls = new HashSet<>();

    final Set<String> calledNames = new HashSet<>();
    /** Whether it stores or returns the result of an operator or a call, other than a defensive copy. */
    boolean computesValue;

    private boolean isJustComputed;
    private final Set<String> justRead = new HashSet<>();
    private @Nullable String firstReadOf;

    private MethodBytecodeReferences(String owner, int access, String name, String descriptor) {
        super(Opcodes.ASM5);
        this.name = name;
        this.id = owner + "." + name + descriptor;
        this.isPrivate = (access & Opcodes.ACC_PRIVATE) != 0 && (access & Opcodes.ACC_SYNTHETIC) == 0;
        this.isVoid = descriptor.endsWith(")V");
    }

    /** Summarizes the methods of a class, or returns null if its class file cannot be read. */
    static @Nullable List<MethodBytecodeReferences> allOf(Class<?> type) {
        String owner = internalName(type);
        List<MethodBytecodeReferences> methods = new ArrayList<>();
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM5) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                methods.add(new MethodBytecodeReferences(owner, access, name, descriptor));
                return methods.getLast();
            }
        };
        return ClassFile.visit(type, visitor) ? methods : null;
    }

    static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
        String key = owner + "." + field;
        onTransfer(opcode == Opcodes.PUTFIELD);
        firstReadOf = null;
        if (opcode == Opcodes.GETFIELD) {
            firstReadOf = reads.add(key) ? key : null;
            justRead.add(key);
        } else if (opcode == Opcodes.PUTFIELD) {
            writes.add(key);
            justRead.clear();
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
        if (firstReadOf != null && (method.equals("clear") || method.equals("remove"))) {
            reads.remove(firstReadOf);
        }
        firstReadOf = null;
        calls.add(owner + "." + method + descriptor);
        calledNames.add(method);
        isJustComputed |= !COPIES.matcher(owner + "." + method).matches();
        if (!QUERIES.contains(method) && !method.equals("valueOf")) {
            justRead.clear();
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
        isJustComputed = true;
        for (Object argument : arguments) {
            if (argument instanceof Handle handle) {
                calls.add(handle.getOwner() + "." + handle.getName() + handle.getDesc());
            }
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) {
            justRead.clear();
        }
        isJustComputed |= opcode >= Opcodes.IADD && opcode <= Opcodes.I2S;
        computesValue |= isJustComputed && opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN;
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        onTransfer(opcode == Opcodes.GOTO); // Ends the first branch of a conditional expression.
        if (TESTS.contains(opcode)) {
            tests.addAll(justRead);
        }
        justRead.clear();
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        onTransfer(opcode >= Opcodes.ISTORE);
    }

    @Override
    public void visitIincInsn(int variable, int increment) {
        computesValue = true;
    }

    private void onTransfer(boolean keepsValue) {
        computesValue |= keepsValue && isJustComputed;
        isJustComputed = false;
    }
}
