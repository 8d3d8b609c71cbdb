package org.uitto.kryo.internal;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    /** Returns true only if a static field has an equal value in each process. */
    static boolean isConstant(Field constant) {
        ConstantInitializers analysis = new ConstantInitializers(constant.getDeclaringClass());
        analysis.varies(constant.getDeclaringClass(), "<clinit>()V", false);
        return Modifier.isFinal(constant.getModifiers()) && !analysis.isVarying.getOrDefault(constant.toString(), true);
    }

    /** Returns whether a member is one of a library whose result depends only on its arguments. */
    static boolean isPure(MemberRefEntry member) {
        return PURE.matcher(ClassFiles.qualifiedName(member)).matches();
    }

    /** Follows a method, and returns whether anything that it computes may vary. */
    private boolean varies(Class<?> owner, String method, boolean hasVaryingArguments) {
        Code code = new Code(hasVaryingArguments);
        if (++callCount <= MAX_CALLS && running.add(owner + method)) {
            ClassFiles.read(
                    owner,
                    file -> file.methods().stream()
                            .filter(each -> ClassFiles.signature(each).equals(method))
                            .flatMap(each -> each.code().stream())
                            .forEach(code::follow));
            running.remove(owner + method);
        }
        return !code.isFound || code.hasVaried;
    }

    private Class<?> load(ClassEntry type) {
        try {
            return Class.forName(ClassFiles.binaryName(type), false, root.getClassLoader());
        } catch (ClassNotFoundException | LinkageError _) {
            return Void.class; // Nothing is known of its members.
        }
    }

    /** A <em>statement</em> here is the code up to the next assignment of a field. */
    private final class Code {
        boolean isFound;
        boolean hasVaried;
        private boolean statementVaries;

        /** Whether a varying value is in a variable, or has decided a jump. */
        private boolean restVaries;

        /** The objects that the statement may modify. */
        private final Set<String> usedFields = new HashSet<>();

        Code(boolean hasVaryingArguments) {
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

        void follow(CodeModel code) {
            isFound = true;
            for (CodeElement element : code) {
                switch (element) {
                    case FieldInstruction access -> onField(access.opcode(), access.field());
                    case InvokeInstruction call -> onCall(call.method());
                    case InvokeDynamicInstruction call ->
                        use(!call.name().stringValue().startsWith("makeConcat"));
                    case StoreInstruction _, BranchInstruction _ -> restVaries |= statementVaries;
                    default -> {}
                }
            }
        }

        private void onField(Opcode opcode, MemberRefEntry member) {
            Field field = Stream.<Class<?>>iterate(load(member.owner()), Objects::nonNull, Class::getSuperclass)
                    .flatMap(type -> Stream.of(type.getDeclaredFields()))
                    .filter(each -> member.name().equalsString(each.getName()))
                    .findFirst()
                    .orElse(null);
            if (field == null) {
                use(true);
            } else if (opcode == Opcode.PUTFIELD || opcode == Opcode.PUTSTATIC) {
                isVarying.merge(field.toString(), statementVaries, Boolean::logicalOr);
                statementVaries = restVaries;
                usedFields.clear();
            } else if (!field.isEnumConstant() && !isPure(member)) {
                boolean isStatic = opcode == Opcode.GETSTATIC;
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

        private void onCall(MemberRefEntry member) {
            if (!isPure(member)) {
                Class<?> type = load(member.owner());
                String name = member.name().stringValue();
                boolean varies = ClassPathIndex.isLibraryClass(type)
                        || varies(type, name + member.type().stringValue(), statementVaries);
                // The fields that another constructor of the same object assigns have their own results.
                use(varies && !(name.equals("<init>") && type.isAssignableFrom(root)));
            }
        }
    }
}
