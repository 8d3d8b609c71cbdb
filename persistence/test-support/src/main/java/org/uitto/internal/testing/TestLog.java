package org.uitto.internal.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * JUnit extension that redirects the standard output and error of each test class to a file, and prints the part that
 * belongs to a test if that test fails. The system property {@code uitto.test.logs} names the folder of the files; if
 * it is empty, nothing is redirected. Test classes must run one after the other in each process.
 */
public final class TestLog
        implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, TestWatcher, InvocationInterceptor {
    private static final int SHOWN_LINES = 150;
    private static final int SHOWN_BYTES = 64 * 1024;

    private static volatile @Nullable TestLog installed;

    private final String folder;
    private final PrintStream console;
    private @Nullable Path file;
    private @Nullable OutputStream output;
    private long testStartBytes;

    public TestLog() {
        this(System.getProperty("uitto.test.logs", ""), System.out);
        installed = this;
    }

    TestLog(String folder, PrintStream console) {
        this.folder = folder;
        this.console = console;
    }

    /** Redirects until the next class starts, because threads of this class may still log after it has ended. */
    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Class<?> type = context.getRequiredTestClass();
        if (folder.isEmpty() || !context.getEnclosingTestClasses().isEmpty()) {
            return;
        }
        OutputStream previous = output;
        file = Files.createDirectories(Path.of(folder)).resolve(type.getName() + ".log");
        output = new FileOutputStream(file.toFile());
        testStartBytes = 0;
        PrintStream stream = new PrintStream(output, true, UTF_8);
        System.setOut(stream);
        System.setErr(stream);
        if (previous != null) {
            previous.close();
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        testStartBytes = length();
        if (file != null) {
            System.out.println("## " + context.getDisplayName());
        }
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        report(context, testStartBytes, cause);
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> invocation, DynamicTestInvocationContext dynamicTest, ExtensionContext context)
            throws Throwable {
        long startBytes = length();
        try {
            invocation.proceed();
        } catch (Throwable failure) {
            report(context, startBytes, failure);
            throw failure;
        }
    }

    /** Reports a failure of the methods that start or stop what the tests of a class share. */
    @Override
    public void afterAll(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> report(context, 0, failure));
    }

    /** Reports the failure of a test that is still running. */
    static void reportNow(ExtensionContext context, Throwable failure) {
        TestLog log = installed;
        if (log == null || log.file == null) {
            System.out.print(stackTrace(failure));
        } else {
            log.testFailed(context, failure);
        }
    }

    private long length() {
        return file == null ? 0 : file.toFile().length();
    }

    /** Prints with one call, so that other processes' lines stay outside. {@code .ci/common.sh} finds the markers. */
    private void report(ExtensionContext context, long startBytes, @Nullable Throwable failure) {
        if (file == null || failure instanceof TestAbortedException) {
            return;
        }
        String test = context.getTestClass().map(Class::getSimpleName).orElse("") + " "
                + context.getTestMethod().map(Method::getName).orElse(context.getDisplayName());
        console.print("==== Log of the failed test " + test + "\n" + lastLines(file, startBytes) + stackTrace(failure)
                + "==== End of the log. The whole log is in " + file.toAbsolutePath() + "\n");
        console.flush();
    }

    private static String lastLines(Path file, long startBytes) {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            long end = log.length();
            long start = Math.max(startBytes, end - SHOWN_BYTES);
            byte[] bytes = new byte[(int) (end - start)];
            log.seek(start);
            log.readFully(bytes);
            List<String> lines = new String(bytes, UTF_8).lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())) + "\n";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String stackTrace(@Nullable Throwable failure) {
        StringWriter text = new StringWriter();
        if (failure != null) {
            failure.printStackTrace(new PrintWriter(text));
        }
        return text.toString()
                .replaceAll(
                        "(?m)^\\s+at (\\S*/)?(org\\.junit|org\\.apache\\.maven|jdk\\.internal\\.reflect)\\..*\\R", "");
    }
}
