package org.uitto.spring;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.BootstrapUtils;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Implements {@link UittoTest#freshNode}. It discards the whole context, because deleting the entities would leave their events,
 * the single actors, and the state of other beans. It runs before JUnit creates the test instance, which thus gets the new beans.
 */
final class FreshNodeExtension implements TestInstancePreConstructCallback {
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        Class<?> type = context.getRequiredTestClass();
        UittoTest test = annotationOf(type);
        if (test == null || !test.freshNode()) {
            return;
        } else if (context.getTestInstanceLifecycle().equals(Optional.of(TestInstance.Lifecycle.PER_CLASS))) {
            throw new IllegalStateException(type.getName()
                    + " has freshNode = true, which needs an instance for each test. Remove Lifecycle.PER_CLASS.");
        }
        // Spring gives the enclosing instances the beans of the innermost class, so only the first of them may discard
        // these.
        if (instance.getOuterInstance()
                .map(outer -> annotationOf(outer.getClass()))
                .isEmpty()) {
            BootstrapUtils.resolveTestContextBootstrapper(type)
                    .buildTestContext()
                    .markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    private static @Nullable UittoTest annotationOf(Class<?> type) {
        return TestContextAnnotationUtils.findMergedAnnotation(type, UittoTest.class);
    }
}
