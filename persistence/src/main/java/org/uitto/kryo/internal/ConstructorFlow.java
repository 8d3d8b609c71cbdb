package org.uitto.kryo.internal;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the components of a record that its canonical constructor or an accessor computes from other components. That tells a migration from
 * code that only normalizes a value or gives it a default. It follows the bytecode statement by statement: whatever a statement or a condition
 * around it loads is an input of what it assigns. Calling the constructor would not work, because it may reject any other argument. Immutable.
 */
public final class ConstructorFlow {
    private static final ClassValue<ConstructorFlow> BY_CLASS = new ClassValue<>() {
        @Override
        protected ConstructorFlow computeValue(Class<?> type) {
            return new ConstructorFlow(type);
        }
    };

    private final Map<String, Set<String>> inputs = new HashMap<>();
    private final Set<String> changed = new HashSet<>();
    private final boolean isKnown;

    private ConstructorFlow(Class<?> type) {
        Map<Integer, String> parameters = new HashMap<>();
        int slot = 1;
        for (RecordComponent component : type.getRecordComponents()) {
            parameters.put(slot, component.getName());
            slot += TypeKind.from(component.getType()).slotSize();
        }
        List<Class<?>> types = Stream.of(type.getRecordComponents())
                .<Class<?>>map(RecordComponent::getType)
                .toList();
        String constructor = "<init>" + MethodType.methodType(void.class, types).toMethodDescriptorString();
        isKnown = ClassFiles.read(type, file -> {
            for (MethodModel method : file.methods()) {
                String name = method.methodName().stringValue();
                Stream<CodeElement> code = method.code().stream().flatMap(CodeModel::elementStream);
                if (ClassFiles.signature(method).equals(constructor)) {
                    code.forEach(new Pass(parameters)::follow);
                } else if (parameters.containsValue(name)
                        && method.methodTypeSymbol().parameterCount() == 0) {
                    addAccessor(name, code.filter(Instruction.class::isInstance).toList(), type);
                }
            }
        });
    }

    /** Returns the analysis of a record. */
    public static ConstructorFlow of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns the other components from which one may be computed, sorted. */
    public List<String> inputsOf(String component) {
        return inputs.getOrDefault(component, Set.of()).stream()
                .filter(name -> !name.equals(component))
                .toList();
    }

    /** Returns false only if the accessor of a component returns the argument that the constructor got for it. */
    public boolean mayChange(String component) {
        return !isKnown || changed.contains(component);
    }

    private void addAccessor(String name, List<CodeElement> code, Class<?> type) {
        List<String> read = code.stream()
                .flatMap(each -> each instanceof FieldInstruction access
                                && access.opcode() == Opcode.GETFIELD
                                && ClassFiles.binaryName(access.owner()).equals(type.getName())
                        ? Stream.of(access.name().stringValue())
                        : Stream.empty())
                .toList();
        inputs.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(read);
        if (code.size() != 3 || !read.equals(List.of(name))) {
            changed.add(name);
        }
    }

    /** One pass over the instructions of the constructor. */
    private final class Pass {
        private final Map<Integer, String> parameters;

        /** The components on which each variable depends, by its slot. */
        private final Map<Integer, Set<String>> variables = new HashMap<>();

        /** The components that decide whether the code before a label runs. */
        private final Map<Label, Set<String>> conditions = new HashMap<>();

        private final Set<Label> passed = new HashSet<>();

        /** The slots that the current statement has loaded. */
        private final List<Integer> loaded = new ArrayList<>();

        private int instructionCount;

        Pass(Map<Integer, String> parameters) {
            this.parameters = parameters;
            parameters.forEach((slot, name) -> variables.put(slot, Set.of(name)));
        }

        void follow(CodeElement element) {
            instructionCount += element instanceof Instruction ? 1 : 0;
            switch (element) {
                case LabelTarget target -> {
                    passed.add(target.label());
                    conditions.remove(target.label());
                }
                case LoadInstruction load -> loaded.add(load.slot());
                case StoreInstruction store -> assign(store.slot());
                case IncrementInstruction increment -> assign(increment.slot());
                case BranchInstruction branch
                when !passed.contains(branch.target()) -> {
                    Set<String> deciding = used();
                    conditions
                            .computeIfAbsent(branch.target(), _ -> new HashSet<>())
                            .addAll(deciding);
                }
                case BranchInstruction _ -> endStatement(); // The end of a loop.
                case FieldInstruction access
                when access.opcode() == Opcode.PUTFIELD ->
                    initialize(access.name().stringValue());
                case Instruction other when endsStatement(other) -> changeLocals();
                default -> {}
            }
        }

        private static boolean endsStatement(Instruction instruction) {
            return instruction instanceof InvokeInstruction call
                    ? call.typeSymbol().returnType().equals(ConstantDescs.CD_void)
                            && (!call.name().equalsString("<init>")
                                    || call.owner().asInternalName().equals("java/lang/Record"))
                    : Set.of(Opcode.POP, Opcode.POP2, Opcode.ATHROW).contains(instruction.opcode());
        }

        private Set<String> used() {
            Set<String> components = new HashSet<>();
            loaded.forEach(slot -> components.addAll(variables.getOrDefault(slot, Set.of())));
            conditions.values().forEach(components::addAll);
            return components;
        }

        private void assign(int slot) {
            Set<String> components = used();
            if (!conditions.isEmpty()) { // The variable may keep its value.
                components.addAll(variables.getOrDefault(slot, Set.of()));
            }
            variables.put(slot, components);
            Optional.ofNullable(parameters.get(slot)).ifPresent(changed::add);
            endStatement();
        }

        private void initialize(String component) {
            inputs.computeIfAbsent(component, _ -> new TreeSet<>()).addAll(used());
            if (instructionCount != 3 || loaded.size() != 2 || !component.equals(parameters.get(loaded.getLast()))) {
                changed.add(component);
            }
            endStatement();
        }

        /** A call may fill a local collection or builder. One that gets only parameters usually validates them. */
        private void changeLocals() {
            Set<String> components = used();
            loaded.stream()
                    .filter(slot -> slot != 0 && !parameters.containsKey(slot))
                    .forEach(slot -> variables.put(slot, components));
            endStatement();
        }

        private void endStatement() {
            loaded.clear();
            instructionCount = 0;
        }
    }
}
