package org.uitto.samples.docs;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the tests of a class in a separate process, with a guide's settings on the class path, and prints their names.
 */
public final class TestRunner {
    private TestRunner() {}

    /** Returns the location of the compiled test classes. */
    static Path classes() {
        try {
            return Path.of(TestRunner.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Runs the tests and exits with 0 if they pass.
     *
     * @param args the name of the class
     */
    public static void main(String[] args) throws ReflectiveOperationException {
        Class<?> type = Class.forName(args[0]);
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        List<Method> tests = Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        for (Method test : tests) {
            test.setAccessible(true);
            test.invoke(constructor.newInstance());
        }
        System.out.println(String.join(", ", tests.stream().map(Method::getName).toList()));
        System.exit(0);
    }
}
