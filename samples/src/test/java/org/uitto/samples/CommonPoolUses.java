package org.uitto.samples;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.BasicValue;

/**
 * Finds the uses of the JVM's common pool in a class file.
 *
 * <p>A {@code CompletionStage} from Pekko runs every callback without an executor on that pool, even one added with {@code thenApply}.
 * Its static type does not show this, so a data-flow analysis follows each such stage through its method. The stage may be awaited or
 * given an executor. Any other use is reported, including one that lets it leave the method.
 */
final class CommonPoolUses extends BasicInterpreter {
    /** Public methods that return the stage of an ask unchanged, as Pekko's own do. Their callers are checked instead. */
    private static final Set<String> RETURN_PEKKO_STAGES =
            Set.of("org/uitto/Raft.read", "org/uitto/entity/EntityRef.ask", "org/uitto/entity/EntityRef.askWithStatus");

    /** Methods that use the common pool whatever their arguments are. */
    private static final String ALWAYS = String.join(
            "|",
            "java/util/concurrent/ForkJoinPool\\.commonPool",
            "java/.*\\.parallel(Stream|Sort|SetAll|Prefix)?",
            "scala/concurrent/ExecutionContext.*\\.global",
            "org/apache/pekko/actor/typed/javadsl/ActorContext\\.ask(WithStatus)?",
            "org/apache/pekko/stream/javadsl/\\w+\\.lazyCompletionStage(Source|Flow|Sink)");

    private static final Set<String> WITHOUT_CALLBACK =
            Set.of("toCompletableFuture", "join", "get", "isDone", "asScala", "onSuccess");

    private static final BasicValue PEKKO_STAGE = new BasicValue(Type.getObjectType("PekkoStage"));

    /** The result of a generic method such as {@code runWith}. A cast shows whether it is a stage. */
    private static final BasicValue PEKKO_OBJECT = new BasicValue(Type.getObjectType("PekkoObject"));

    private final ClassNode owner;
    private final MethodNode method;
    private final Set<String> found;

    private CommonPoolUses(ClassNode owner, MethodNode method, Set<String> found) {
        super(Opcodes.ASM9);
        this.owner = owner;
        this.method = method;
        this.found = found;
    }

    /** Returns one line for each use, starting with the source file and the line number. */
    static Set<String> in(byte[] classFile) throws AnalyzerException {
        ClassNode owner = new ClassNode();
        new ClassReader(classFile).accept(owner, ClassReader.SKIP_FRAMES);
        Set<String> found = new TreeSet<>();
        for (MethodNode method : owner.methods) {
            new Analyzer<>(new CommonPoolUses(owner, method, found)).analyze(owner.name, method);
        }
        return found;
    }

    @Override
    public @Nullable BasicValue naryOperation(AbstractInsnNode at, List<? extends BasicValue> arguments)
            throws AnalyzerException {
        boolean usesStage = arguments.contains(PEKKO_STAGE);
        if (!(at instanceof MethodInsnNode call)) {
            reportIf(usesStage, at, "a lambda captures a stage from Pekko");
            return super.naryOperation(at, arguments);
        }
        String name = call.owner + "." + call.name;
        boolean hasExecutor = call.desc.contains("Ljava/util/concurrent/Executor;");
        boolean needsExecutor = isStage(call.owner) && call.name.matches(".*Async|delayedExecutor");
        boolean takesExecutor = hasExecutor && !call.desc.endsWith("TimeUnit;)Ljava/util/concurrent/Executor;");
        if (name.matches(ALWAYS) || (needsExecutor && !takesExecutor)) {
            reportIf(true, at, call.name + " uses the common pool");
        } else if (usesStage) {
            boolean isSafe = takesExecutor
                    || WITHOUT_CALLBACK.contains(call.name)
                    || call.owner.endsWith("/internal/CompletionStageConverter")
                    || name.equals("org/uitto/entity/records/RecordCall.onExecutor");
            reportIf(!isSafe, at, call.name + " is called with a stage from Pekko");
        }

        boolean isPekko = call.owner.startsWith("org/apache/pekko/") || call.owner.startsWith("scala/");
        String returned = Type.getReturnType(call.desc).getInternalName();
        if ((isPekko && isStage(returned))
                || RETURN_PEKKO_STAGES.contains(name)
                || (usesStage && call.name.equals("toCompletableFuture"))) {
            return PEKKO_STAGE;
        }
        return isPekko && returned.equals("java/lang/Object") ? PEKKO_OBJECT : super.naryOperation(at, arguments);
    }

    @Override
    public @Nullable BasicValue unaryOperation(AbstractInsnNode at, BasicValue value) throws AnalyzerException {
        if (at.getOpcode() == Opcodes.CHECKCAST
                && (PEKKO_STAGE.equals(value) || PEKKO_OBJECT.equals(value))
                && isStage(((TypeInsnNode) at).desc)) {
            return PEKKO_STAGE;
        }
        boolean mayReturn =
                at.getOpcode() == Opcodes.ARETURN && RETURN_PEKKO_STAGES.contains(owner.name + "." + method.name);
        reportIf(PEKKO_STAGE.equals(value) && !mayReturn, at, "a stage from Pekko leaves the method");
        return super.unaryOperation(at, value);
    }

    @Override
    public @Nullable BasicValue binaryOperation(AbstractInsnNode at, BasicValue first, BasicValue second)
            throws AnalyzerException {
        reportIf(PEKKO_STAGE.equals(second), at, "a stage from Pekko is stored in a field");
        return super.binaryOperation(at, first, second);
    }

    @Override
    public @Nullable BasicValue ternaryOperation(
            AbstractInsnNode at, BasicValue array, BasicValue index, BasicValue value) {
        reportIf(PEKKO_STAGE.equals(value), at, "a stage from Pekko is stored in an array");
        return null;
    }

    @Override
    public BasicValue merge(BasicValue one, BasicValue other) {
        return PEKKO_STAGE.equals(one) || PEKKO_STAGE.equals(other) ? PEKKO_STAGE : super.merge(one, other);
    }

    private static boolean isStage(String type) {
        return type.equals("java/util/concurrent/CompletionStage")
                || type.equals("java/util/concurrent/CompletableFuture");
    }

    private void reportIf(boolean isUse, AbstractInsnNode at, String problem) {
        if (isUse) {
            AbstractInsnNode line = at;
            while (!(line instanceof LineNumberNode)) {
                line = line.getPrevious();
            }
            String folder = owner.name.substring(0, owner.name.lastIndexOf('/') + 1);
            found.add(folder + owner.sourceFile + ":" + ((LineNumberNode) line).line + ": " + problem);
        }
    }
}
