package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * JUnit extension that fails an untagged test or lifecycle method after two minutes, even if it ignores interrupts or
 * its class has a longer {@code @Timeout}. The method runs on a thread of its own, whose stack the failure shows.
 * The limit is off under a debugger.
 */
public final class UntaggedTimeout implements InvocationInterceptor {
    private static final boolean IS_OFF = Boolean.getBoolean("uitto.test.unlimited")
            || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .anyMatch(argument -> argument.contains("jdwp"));

    private final Duration limit;

    public UntaggedTimeout() {
        this(Duration.ofMinutes(2));
    }

    UntaggedTimeout(Duration limit) {
        this.limit = limit;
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
        boolean mayBeSlow = context.getTags().stream().anyMatch(tag -> !(Seeds.ARE_FEW && tag.equals(Seeds.TAG)));
        if (IS_OFF || mayBeSlow) {
            call.proceed();
        } else {
            assertTimeoutPreemptively(
                    limit,
                    () -> {
                        call.proceed();
                    },
                    "An untagged test must end within two minutes. -Duitto.test.unlimited=true removes this limit.");
        }
    }
}
