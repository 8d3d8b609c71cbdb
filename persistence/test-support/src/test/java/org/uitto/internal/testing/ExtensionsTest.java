package org.uitto.internal.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor.Invocation;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The JUnit extensions that the build applies to every test. */
class ExtensionsTest {
    private static ExtensionContext context(String... tags) {
        return childOf(Optional.empty(), tags);
    }

    private static ExtensionContext childOf(Optional<ExtensionContext> parent, String... tags) {
        Map<String, Object> values = Map.of(
                "getParent", parent,
                "getTags", Set.of(tags),
                "getRequiredTestClass", String.class,
                "getTestClass", Optional.of(String.class),
                "getEnclosingTestClasses", List.of(),
                "getTestMethod", Optional.empty(),
                "getDisplayName", "someTest");
        return (ExtensionContext) Proxy.newProxyInstance(
                ExtensionContext.class.getClassLoader(),
                new Class<?>[] {ExtensionContext.class},
                (_, method, _) -> values.get(method.getName()));
    }

    @Test
    void printsOnlyTheLogOfTheFailedTest(@TempDir Path folder) throws IOException {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        TestLog log = new TestLog(folder.toString(), new PrintStream(console, true, UTF_8));
        PrintStream out = System.out;
        PrintStream err = System.err;
        try {
            log.beforeAll(context());
            log.beforeEach(context());
            System.out.println("from the passing test");
            log.beforeEach(context());
            System.err.println("from the failing test");
            assertEquals("", console.toString(UTF_8));

            log.testFailed(context(), new AssertionError("the reason"));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }

        String printed = console.toString(UTF_8);
        assertTrue(printed.contains("from the failing test") && printed.contains("the reason"), printed);
        assertFalse(printed.contains("from the passing test"), printed);
        assertTrue(Files.readString(folder.resolve("java.lang.String.log")).contains("from the passing test"));
    }

    @Test
    void interruptsAnUntaggedTestOnItsOwnThread() {
        Thread caller = Thread.currentThread();
        Executable test = () -> {
            assertSame(caller, Thread.currentThread());
            new CountDownLatch(1).await();
        };

        AssertionError failure = assertThrows(AssertionError.class, () -> run(test, context(), () -> {}));

        assertTrue(String.valueOf(failure.getMessage()).contains("timed out"), failure::toString);
        assertFalse(caller.isInterrupted());
    }

    @Test
    void haltsIfTheTestIgnoresTheInterrupt() {
        CompletableFuture<Boolean> halted = new CompletableFuture<>();

        assertThrows(AssertionError.class, () -> run(halted::join, context(), () -> halted.complete(true)));

        assertTrue(halted.isDone());
    }

    @Test
    void leavesATaggedTestAlone() {
        assertDoesNotThrow(() -> run(() -> Thread.sleep(200), context("thorough"), () -> {}));
    }

    @Test
    void leavesADynamicTestOfATaggedFactoryAlone() {
        assertDoesNotThrow(() -> run(() -> Thread.sleep(200), childOf(Optional.of(context("long"))), () -> {}));
    }

    @SuppressWarnings("NullAway") // JUnit's invocations return null, and the extension ignores the second argument.
    private static void run(Executable test, ExtensionContext context, Runnable halt) throws Throwable {
        Invocation<Void> call = () -> {
            test.execute();
            return null;
        };
        new UntaggedTimeout(Duration.ofMillis(50), (_, _) -> halt.run()).interceptTestMethod(call, null, context);
    }
}
