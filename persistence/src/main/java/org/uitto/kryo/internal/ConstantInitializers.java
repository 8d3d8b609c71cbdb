package org.uitto.kryo.internal;

import com.esotericsoftware.asm.ClassVisitor;
import com.esotericsoftware.asm.Handle;
import com.esotericsoftware.asm.Label;
import com.esotericsoftware.asm.MethodVisitor;
import com.esotericsoftware.asm.Opcodes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Proves that the constructor without parameters gives a field the same value on each replica: it uses only literals, constants and the
 * JDK's value classes. Calling it twice would not show that, because a date or a host name stays the same for long.
 */
public final class ConstantInitializers {
    private static final int MAX_CALLS = 1_000;

    private static final Pattern PURE = Pattern.compile(
            "(java/lang/(Object|Record|String|StringBuilder|Boolean|Character|Byte|Short|Integer|Long|Float|Double|Math)"
                    + "|java/(math|time)/.*|java/util/(Optional.*|Arrays|Collections?|Objects|UUID|Locale|Currency|.*(List|Set|Map|Deque|Atomic.*|TimeUnit))"
                    + "|scala/(Some|None.|Option.?|collection/.*)|(com/google/common/collect|io/vavr/collection|org/pcollections)/.*)"
                    + "\\.(?!now|dateNow|system|tick|random|shuffle|hashCode|getDefault|getInteger|getLong|getBoolean).*");

    private static final ClassValue<Set<String>> CONSTANT = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            ConstantInitializers analysis = new ConstantInitializers(type);
            analysis.varies(type, "<init>()V", false);
            analysis.isVarying.values().removeIf(varies -> varies);
            return Set.copyOf(analysis.isVarying.keySet());
        }
    };

    private final Class<?> root;

    /** The fields that have been assigned so far, by their qualified names. */
    private final Map<String, Boolean> isVarying = new HashMap<>();

    private final Set<Class<?>> initialized = new HashSet<>();
    private final Set<String> running = new HashSet<>();
    private int callCount;

    private ConstantInitializers(Class<?> root) {
        this.root = root;
    }

    /** Returns true only if each new instance of {@code type} has an equal value in {@code field}. */
    public static boolean isConstant(Class<?> type, Field field) {
        return CONSTANT.get(type).contains(field.toString());
    }

    /** Follows a method, and returns whether anything that it computes may vary. */
    private boolean varies(Class<?> owner, String method, boolean hasVaryingArguments) {
        Code code = new Code(hasVaryingArguments);
        if (++callCount <= MAX_CALLS && running.add(owner + method)) {
            ClassFile.visit(owner, new ClassVisitor(Opcodes.ASM5) {
                @Override
                public @Nullable MethodVisitor visitMethod(
                        int access, String name, String descriptor, String signature, String[] exceptions) {
                    return method.equals(name + descriptor) ? code : null;
                }
            });
            running.remove(owner + method);
        }
        return !code.isFound || code.hasVaried;
    }

    private Class<?> load(String internalName) {
        try {
            return Class.forName(internalName.replace('/', '.'), false, root.getClassLoader());
        } catch (ClassNotFoundException | LinkageError _) {
            return Void.class; // Nothing is known of its members.
        }
    }

    /** A <em>statement</em> here is the code up to the next assignment of a field. */
    private final class Code extends MethodVisitor {
        boolean isFound;
        boolean hasVaried;
        private boolean statementVaries;

        /** Whether a varying value is in a variable, or has decided a jump. */
        private boolean restVaries;

        /** The objects that the statement may modify. */
        private final Set<String> usedFields = new HashSet<>();

        Code(boolean hasVaryingArguments) {
            super(Opcodes.ASM5);
            restVaries = hasVaryingArguments;
            use(restVaries);
        }

        private void use(boolean varies) {
            statementVaries |= varies;
            hasVaried |= varies;
            if (statementVaries) {
                usedFields.forEach(field -> isVarying.put(field, true));
            }
        }

        @Override
        public void visitCode() {
            isFound = true;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            Field field = Stream.<Class<?>>iterate(load(owner), Objects::nonNull, Class::getSuperclass)
                    .flatMap(type -> Stream.of(type.getDeclaredFields()))
                    .filter(each -> each.getName().equals(name))
                    .findFirst()
                    .orElse(null);
            if (field == null) {
                use(true);
            } else if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
                isVarying.merge(field.toString(), statementVaries, Boolean::logicalOr);
                statementVaries = restVaries;
                usedFields.clear();
            } else if (!field.isEnumConstant()
                    && !PURE.matcher(owner + "." + name).matches()) {
                boolean isStatic = opcode == Opcodes.GETSTATIC;
                if (isStatic && initialized.add(field.getDeclaringClass())) {
                    varies(field.getDeclaringClass(), "<clinit>()V", false);
                }
                boolean isMutable = !DeclaredType.of(field.getGenericType()).isImmutable();
                if (isMutable) {
                    usedFields.add(field.toString());
                }
                boolean isShared =
                        isStatic && (!Modifier.isFinal(field.getModifiers()) || (isMutable && !isUnmodifiable(field)));
                use(isShared || isVarying.getOrDefault(field.toString(), true));
            }
        }

        private static boolean isUnmodifiable(Field constant) {
            Object value = constant.trySetAccessible()
                    ? new FieldModel(constant.getDeclaringClass(), constant).read(constant)
                    : null;
            return value != null && !ClassModel.of(value.getClass()).isMutable();
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (!PURE.matcher(owner + "." + name).matches()) {
                Class<?> type = load(owner);
                boolean varies =
                        ClassPathIndex.isLibraryClass(type) || varies(type, name + descriptor, statementVaries);
                // The fields that another constructor of the same object assigns have their own results.
                use(varies && !(name.equals("<init>") && type.isAssignableFrom(root)));
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            use(!name.startsWith("makeConcat"));
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            restVaries |= statementVaries && opcode >= Opcodes.ISTORE;
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            restVaries |= statementVaries;
        }
    }
}
