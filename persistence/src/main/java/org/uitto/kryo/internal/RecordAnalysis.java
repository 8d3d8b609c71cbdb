package org.uitto.kryo.internal;

import com.esotericsoftware.asm.ClassVisitor;
import com.esotericsoftware.asm.Handle;
import com.esotericsoftware.asm.Label;
import com.esotericsoftware.asm.MethodVisitor;
import com.esotericsoftware.asm.Opcodes;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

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

    /** @param prologue a regular expression for the output of {@link CodePrinter} before the assignments */
    private static boolean storesArgumentsAfter(String prologue, Class<?> type) {
        Map<String, StringBuilder> code = new HashMap<>();
        ClassFile.visit(type, new ClassVisitor(Opcodes.ASM5) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new CodePrinter(code.computeIfAbsent(name + descriptor, _ -> new StringBuilder()));
            }
        });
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
    private static final class CodePrinter extends MethodVisitor {
        private final StringBuilder text;

        CodePrinter(StringBuilder text) {
            super(Opcodes.ASM5);
            this.text = text;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            text.append(opcode >= Opcodes.ISTORE ? "=" : "load ")
                    .append(variable)
                    .append(';');
        }

        @Override
        public void visitIincInsn(int variable, int increment) {
            visitVarInsn(Opcodes.ISTORE, variable);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
            text.append(opcode == Opcodes.PUTFIELD ? "=" : "get ").append(field).append(';');
        }

        @Override
        public void visitInsn(int opcode) {
            text.append(opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN ? "return;" : "other;");
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            visitInsn(opcode);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            visitInsn(opcode);
        }

        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
            visitInsn(Opcodes.INVOKEDYNAMIC);
        }
    }
}
