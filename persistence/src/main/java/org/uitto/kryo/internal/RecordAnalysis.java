package org.uitto.kryo.internal;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the records whose own code may change a component, because serializers call their accessors and constructor. */
public final class RecordAnalysis {
    private static final ClassValue<Boolean> COMPUTES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            List<String> accessors = Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .toList();
            List<MethodBytecodeReferences> methods = MethodBytecodeReferences.allOf(type);
            return methods == null
                    || methods.stream()
                            .anyMatch(method -> method.computesValue
                                    && (method.name.equals("<init>")
                                            || (accessors.contains(method.name) && method.id.contains("()"))));
        }
    };

    private static final ClassValue<Boolean> ONLY_STORES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return storesArgumentsAfter("load 0;other;", type); // The call of the superclass.
        }
    };

    private RecordAnalysis() {}

    /** Returns whether {@code type} is a record that does more with its components than validate and copy them. */
    public static boolean computesComponents(Class<?> type) {
        return type.isRecord() && COMPUTES.get(type);
    }

    /**
     * Returns true only if the accessors of a record just return its fields, and its canonical constructor stores its arguments as they
     * are, after any validation. Unlike {@link #computesComponents}, this notices a default value, or a copy.
     */
    public static boolean keepsComponents(Class<?> type) {
        return storesArgumentsAfter("[^=]*", type);
    }

    /** Returns true only if the canonical constructor of a record does nothing but store its arguments, so that it modifies none of them. */
    public static boolean onlyStoresComponents(Class<?> type) {
        return ONLY_STORES.get(type);
    }

    /** @param prologue a regular expression for the output of {@link #print} before the assignments */
    private static boolean storesArgumentsAfter(String prologue, Class<?> type) {
        Map<String, String> code = new HashMap<>();
        ClassFiles.read(
                type,
                file -> file.methods()
                        .forEach(method -> code.put(
                                ClassFiles.signature(method),
                                method.code().stream()
                                        .flatMap(CodeModel::elementStream)
                                        .map(RecordAnalysis::print)
                                        .collect(Collectors.joining()))));
        StringBuilder parameters = new StringBuilder();
        StringBuilder assignments = new StringBuilder();
        int slot = 1;
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName();
            String descriptor = component.getType().descriptorString();
            if (!String.valueOf(code.get(name + "()" + descriptor)).equals("load 0;get " + name + ";return;")) {
                return false;
            }
            parameters.append(descriptor);
            assignments.append("load 0;load " + slot + ";=" + name + ";");
            slot += descriptor.equals("J") || descriptor.equals("D") ? 2 : 1;
        }
        return String.valueOf(code.get("<init>(" + parameters + ")V"))
                .matches(prologue + Pattern.quote(assignments + "return;"));
    }

    /** Prints the instructions that move values or choose between them. Each assignment starts with "=". */
    private static String print(CodeElement element) {
        return switch (element) {
            case LoadInstruction load -> "load " + load.slot() + ";";
            case StoreInstruction store -> "=" + store.slot() + ";";
            case IncrementInstruction increment -> "=" + increment.slot() + ";";
            case FieldInstruction access ->
                (access.opcode() == Opcode.PUTFIELD ? "=" : "get ")
                        + access.name().stringValue() + ";";
            case ReturnInstruction _ -> "return;";
            case TypeCheckInstruction _ -> "";
            case Instruction _ -> "other;";
            default -> "";
        };
    }
}
