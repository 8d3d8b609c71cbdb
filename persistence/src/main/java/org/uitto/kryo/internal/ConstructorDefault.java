package org.uitto.kryo.internal;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/**
 * Finds the constant that the canonical constructor of a record puts in place of a component's default, as in {@code tags = tags == null ?
 * List.of() : tags}. It interprets only the instructions whose operands are that default or constants. Calling the constructor would not work,
 * because it may reject any made-up value of another component. For a single use.
 */
public final class ConstructorDefault {
    /** Stands for an object whose constructor has not run. */
    private static final Object UNINITIALIZED = new Object();

    private final Class<?> type;
    private final int slot;

    /** The known operands at the top of the stack. As in the JVM, all small primitives are integers. */
    private final List<@Nullable Object> stack = new ArrayList<>();

    /** The targets of the jumps that depend on other components. The code before one of them may not run. */
    private final Set<Label> openJumps = new HashSet<>();

    private final Set<Label> passed = new HashSet<>();
    private @Nullable Label takenJump;
    private @Nullable Object value;
    private boolean isKnown = true;

    private ConstructorDefault(Class<?> type, int slot, @Nullable Object absent) {
        this.type = type;
        this.slot = slot;
        this.value = absent;
    }

    /**
     * Returns the constant; empty if the constructor keeps the default, or computes something that may vary.
     *
     * @param argument the value that the constructor gets if the data lacks the component
     */
    public static Optional<Object> of(Class<?> type, RecordComponent component, @Nullable Object argument) {
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        int slot = 1
                + Stream.of(type.getRecordComponents())
                        .takeWhile(each -> !each.getName().equals(component.getName()))
                        .mapToInt(each -> each.getType() == long.class || each.getType() == double.class ? 2 : 1)
                        .sum();
        Object absent = onStack(argument, component.getType());
        ConstructorDefault analysis = new ConstructorDefault(type, slot, absent);
        String constructor = "<init>" + MethodType.methodType(void.class, types).toMethodDescriptorString();
        boolean isRead = ClassFiles.read(
                type,
                file -> file.methods().stream()
                        .filter(method -> ClassFiles.signature(method).equals(constructor))
                        .flatMap(method -> method.code().stream())
                        .flatMap(CodeModel::elementStream)
                        .forEach(analysis::follow));
        return Optional.ofNullable(analysis.value)
                .filter(found -> isRead && analysis.isKnown && !Objects.equals(found, absent));
    }

    private static @Nullable Object onStack(@Nullable Object value, Class<?> declared) {
        return switch (declared.isPrimitive() ? value : null) {
            case Boolean flag -> flag ? 1 : 0;
            case Character letter -> (int) letter;
            case Byte number -> (int) number;
            case Short number -> (int) number;
            case null, default -> value;
        };
    }

    private void follow(CodeElement element) {
        if (element instanceof LabelTarget target) {
            passed.add(target.label());
            openJumps.remove(target.label());
            takenJump = target.label().equals(takenJump) ? null : takenJump;
        } else if (element instanceof Instruction instruction && takenJump == null) {
            if (!openJumps.isEmpty() || !interprets(instruction)) {
                skip(instruction);
            }
        }
    }

    private void skip(Instruction instruction) {
        stack.clear();
        switch (instruction) {
            case StoreInstruction store -> isKnown &= store.slot() != slot;
            case IncrementInstruction increment -> isKnown &= increment.slot() != slot;
            case BranchInstruction branch -> openJumps.add(branch.target());
            case TableSwitchInstruction _, LookupSwitchInstruction _ -> isKnown = false;
            default -> {}
        }
        openJumps.removeAll(passed);
    }

    /** Returns false if the result of the instruction is unknown. */
    private boolean interprets(Instruction instruction) {
        try {
            return switch (instruction) {
                case LoadInstruction load -> load.slot() == slot && stack.add(value);
                case StoreInstruction store
                when store.slot() == slot -> {
                    value = stack.removeLast();
                    yield true;
                }
                case ConstantInstruction constant ->
                    constant.opcode() == Opcode.ACONST_NULL
                            ? stack.add(null)
                            : (constant.constantValue() instanceof Number || constant.constantValue() instanceof String)
                                    && stack.add(constant.constantValue());
                case FieldInstruction access -> access.opcode() == Opcode.GETSTATIC && pushesConstant(access);
                case InvokeInstruction call -> calls(call);
                case NewObjectInstruction _ -> stack.add(UNINITIALIZED);
                case TypeCheckInstruction check -> check.opcode() == Opcode.CHECKCAST;
                case BranchInstruction branch -> {
                    takenJump = jumps(branch.opcode()) ? branch.target() : null;
                    isKnown &= !passed.contains(takenJump);
                    yield true;
                }
                default -> computes(instruction.opcode());
            };
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // An operand is unknown, or the code rejects it.
            return false;
        }
    }

    private boolean computes(Opcode opcode) {
        return switch (opcode) {
            case DUP -> stack.add(stack.getLast());
            case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> stack.add(compareOperands());
            default -> false;
        };
    }

    private int compareOperands() {
        double second = popNumber();
        return Double.compare(popNumber(), second);
    }

    private double popNumber() {
        return ((Number) Objects.requireNonNull(stack.removeLast())).doubleValue();
    }

    private boolean jumps(Opcode opcode) {
        return switch (opcode) {
            case GOTO -> true;
            case IFNULL -> stack.removeLast() == null;
            case IFNONNULL -> stack.removeLast() != null;
            case IFEQ -> popNumber() == 0;
            case IFNE -> popNumber() != 0;
            case IFLT -> popNumber() < 0;
            case IFLE -> popNumber() <= 0;
            case IFGT -> popNumber() > 0;
            case IFGE -> popNumber() >= 0;
            case IF_ICMPEQ -> compareOperands() == 0;
            case IF_ICMPNE -> compareOperands() != 0;
            case IF_ICMPLT -> compareOperands() < 0;
            case IF_ICMPLE -> compareOperands() <= 0;
            case IF_ICMPGT -> compareOperands() > 0;
            case IF_ICMPGE -> compareOperands() >= 0;
            default -> throw new UnsupportedOperationException(opcode.name());
        };
    }

    private boolean pushesConstant(FieldInstruction access) throws ReflectiveOperationException {
        Field field = load(access.owner()).getDeclaredField(access.name().stringValue());
        return (field.isEnumConstant()
                        || ConstantInitializers.isPure(access.field())
                        || ConstantInitializers.isConstant(field))
                && field.trySetAccessible()
                && stack.add(onStack(field.get(null), field.getType()));
    }

    private boolean calls(InvokeInstruction call) throws Throwable {
        Class<?> owner = load(call.owner());
        String name = call.name().stringValue();
        boolean creates = name.equals("<init>");
        boolean isPlainRecord = creates && owner.isRecord() && !RecordAnalysis.computesComponents(owner);
        if (!isPlainRecord && !ConstantInitializers.isPure(call.method())) {
            return false;
        }
        MethodType signature = MethodType.fromMethodDescriptorString(call.type().stringValue(), type.getClassLoader());
        MethodHandles.Lookup lookup = isPlainRecord
                ? MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                : MethodHandles.publicLookup();
        MethodHandle method = creates
                ? lookup.findConstructor(owner, signature)
                : call.opcode() == Opcode.INVOKESTATIC
                        ? lookup.findStatic(owner, name, signature)
                        : lookup.findVirtual(owner, name, signature);
        List<@Nullable Object> operands =
                stack.subList(stack.size() - method.type().parameterCount() - (creates ? 2 : 0), stack.size());
        Object result = MethodHandles.explicitCastArguments(
                        method.asFixedArity(), method.type().generic())
                .invokeWithArguments(operands.subList(creates ? 2 : 0, operands.size()));
        operands.clear();
        return method.type().returnType() == void.class
                || stack.add(onStack(result, method.type().returnType()));
    }

    private Class<?> load(ClassEntry name) throws ClassNotFoundException {
        return Class.forName(ClassFiles.binaryName(name), false, type.getClassLoader());
    }
}
