package org.uitto.internal.testing;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * JUnit extension that interrupts and fails an untagged test or lifecycle method after two minutes, even if its class
 * has a longer {@code @Timeout}. If the method ignores the interrupt, the process is halted. The method stays on its
 * thread, because a simulation is confined to the thread that created it. The limit is off under a debugger.
 */
public final class UntaggedTimeout implements InvocationInterceptor {
    private static final boolean IS_OFF = Boolean.getBoolean("uitto.test.unlimited")
            || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .anyMatch(argument -> argument.contains("jdwp"));

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "test-timeout");
        thread.setDaemon(true);
        return thread;
    });
    private final Duration limit;
    private final BiConsumer<ExtensionContext, Throwable> onIgnoredInterrupt;

    public UntaggedTimeout() {
        this(Duration.ofMinutes(2), UntaggedTimeout::halt);
    }

    UntaggedTimeout(Duration limit, BiConsumer<ExtensionContext, Throwable> onIgnoredInterrupt) {
        this.limit = limit;
        this.onIgnoredInterrupt = onIgnoredInterrupt;
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    @Override
    public void interceptDynamicTest(Invocation<Void> call, DynamicTestInvocationContext test, ExtensionContext context)
            throws Throwable {
        proceed(call, context);
    }

    private void proceed(Invocation<Void> call, ExtensionContext context) throws Throwable {
        if (IS_OFF || mayBeSlow(context)) {
            call.proceed();
            return;
        }
        Watch watch = new Watch(context);
        try {
            call.proceed();
        } catch (Throwable failure) {
            watch.end();
            throw failure;
        }
        watch.end();
    }

    /** A dynamic test does not inherit the tags of its factory. */
    private static boolean mayBeSlow(ExtensionContext context) {
        return context.getTags().stream().anyMatch(tag -> !(Seeds.ARE_FEW && tag.equals(Seeds.TAG)))
                || context.getParent().filter(UntaggedTimeout::mayBeSlow).isPresent();
    }

    private static void halt(ExtensionContext context, Throwable failure) {
        TestLog.reportNow(context, failure);
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos()); // The test runner forwards output asynchronously.
        Runtime.getRuntime().halt(1);
    }

    /** The deadline of one method, which runs on the thread that creates this. */
    private final class Watch {
        private final Thread thread = Thread.currentThread();
        private final ExtensionContext context;
        private @Nullable ScheduledFuture<?> next;
        private @Nullable AssertionError timeout;
        private boolean hasEnded;

        Watch(ExtensionContext context) {
            this.context = context;
            schedule(this::interrupt, limit);
        }

        private synchronized void schedule(Runnable task, Duration delay) {
            next = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        private synchronized void interrupt() {
            if (!hasEnded) {
                AssertionError failure = new AssertionError("The untagged test timed out after " + limit.toSeconds()
                        + " s. Tag it thorough, or remove the limit with -Duitto.test.unlimited=true.");
                failure.setStackTrace(thread.getStackTrace());
                timeout = failure;
                thread.interrupt();
                schedule(() -> onIgnoredInterrupt.accept(context, failure), limit.dividedBy(8));
            }
        }

        /** Throws if the deadline has passed. */
        synchronized void end() {
            hasEnded = true;
            if (next != null) {
                next.cancel(false);
            }
            if (timeout != null) {
                Thread.interrupted();
                throw timeout;
            }
        }
    }
}
