package org.uitto.kryo.internal;

import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.reflect.AccessFlag;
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
final class MethodBytecodeReferences {
    /** Calls that may stand between the read of a field and the jump that tests whether it has a value. */
    private static final Set<String> QUERIES = Set.of("isEmpty", "size", "get", "containsKey", "isPresent", "isNaN");

    private static final Set<Opcode> TESTS = Set.of(
            Opcode.IFNULL,
            Opcode.IFNONNULL,
            Opcode.IFEQ,
            Opcode.IFNE,
            Opcode.IFLT,
            Opcode.IFGE,
            Opcode.IF_ICMPEQ,
            Opcode.IF_ICMPNE);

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

    private MethodBytecodeReferences(Class<?> owner, MethodModel method) {
        this.name = method.methodName().stringValue();
        this.id = internalName(owner) + "." + ClassFiles.signature(method);
        this.isPrivate =
                method.flags().has(AccessFlag.PRIVATE) && !method.flags().has(AccessFlag.SYNTHETIC);
        this.isVoid = id.endsWith(")V");
        method.code().ifPresent(code -> code.forEach(this::add));
    }

    /** Summarizes the methods of a class, or returns null if its class file cannot be read. */
    static @Nullable List<MethodBytecodeReferences> allOf(Class<?> type) {
        List<MethodBytecodeReferences> methods = new ArrayList<>();
        boolean isRead = ClassFiles.read(
                type,
                file -> file.methods().forEach(method -> methods.add(new MethodBytecodeReferences(type, method))));
        return isRead ? methods : null;
    }

    static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    private void add(CodeElement element) {
        switch (element) {
            case FieldInstruction access -> onField(access.opcode(), ClassFiles.qualifiedName(access.field()));
            case InvokeInstruction call -> onCall(call.method());
            case InvokeDynamicInstruction call -> onDynamicCall(call);
            case OperatorInstruction operator -> onOperator(operator.opcode());
            case ConvertInstruction _ -> isJustComputed = true;
            case ReturnInstruction exit -> computesValue |= isJustComputed && exit.opcode() != Opcode.RETURN;
            case BranchInstruction jump -> onJump(jump.opcode());
            case LoadInstruction _ -> onTransfer(false);
            case StoreInstruction _ -> onTransfer(true);
            case IncrementInstruction _ -> computesValue = true;
            default -> {}
        }
    }

    private static String idOf(MemberRefEntry member) {
        return ClassFiles.qualifiedName(member) + member.type().stringValue();
    }

    private void onField(Opcode opcode, String key) {
        onTransfer(opcode == Opcode.PUTFIELD);
        firstReadOf = null;
        if (opcode == Opcode.GETFIELD) {
            firstReadOf = reads.add(key) ? key : null;
            justRead.add(key);
        } else if (opcode == Opcode.PUTFIELD) {
            writes.add(key);
            justRead.clear();
        }
    }

    private void onCall(MemberRefEntry callee) {
        String method = callee.name().stringValue();
        if (firstReadOf != null && (method.equals("clear") || method.equals("remove"))) {
            reads.remove(firstReadOf);
        }
        firstReadOf = null;
        calls.add(idOf(callee));
        calledNames.add(method);
        isJustComputed |= !COPIES.matcher(ClassFiles.qualifiedName(callee)).matches();
        if (!QUERIES.contains(method) && !method.equals("valueOf")) {
            justRead.clear();
        }
    }

    private void onDynamicCall(InvokeDynamicInstruction call) {
        isJustComputed = true;
        for (LoadableConstantEntry argument : call.invokedynamic().bootstrap().arguments()) {
            if (argument instanceof MethodHandleEntry handle) {
                calls.add(idOf(handle.reference()));
            }
        }
    }

    /** Ignores comparisons and the length of an array, whose opcodes follow those of arithmetic and bit operations. */
    private void onOperator(Opcode opcode) {
        if (opcode.bytecode() <= Opcode.DREM.bytecode()) {
            justRead.clear();
        }
        isJustComputed |= opcode.bytecode() <= Opcode.LXOR.bytecode();
    }

    private void onJump(Opcode opcode) {
        onTransfer(opcode == Opcode.GOTO); // Ends the first branch of a conditional expression.
        if (TESTS.contains(opcode)) {
            tests.addAll(justRead);
        }
        justRead.clear();
    }

    private void onTransfer(boolean keepsValue) {
        computesValue |= keepsValue && isJustComputed;
        isJustComputed = false;
    }
}
