package org.uitto.spring;

import java.util.Optional;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.BootstrapUtils;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Implements {@link UittoTest#freshNode}. It discards the whole context, because deleting the entities would leave their events,
 * the single actors, and the state of other beans. It runs before JUnit creates the test instance, which thus gets the new beans.
 */
final class FreshNodeExtension implements TestInstancePreConstructCallback {
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        Class<?> type = instance.getTestClass();
        if (!needsFreshNode(type)) {
            return;
        } else if (context.getTestInstanceLifecycle().equals(Optional.of(TestInstance.Lifecycle.PER_CLASS))) {
            throw new IllegalStateException(type.getName()
                    + " has freshNode = true, which needs an instance for each test. Remove Lifecycle.PER_CLASS.");
        }
        // An enclosing instance may already have the beans of the new context.
        if (instance.getOuterInstance()
                .filter(outer -> needsFreshNode(outer.getClass())
                        && configurationOf(outer.getClass()).equals(configurationOf(type)))
                .isEmpty()) {
            BootstrapUtils.resolveTestContextBootstrapper(type)
                    .buildTestContext()
                    .markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    private static boolean needsFreshNode(Class<?> type) {
        UittoTest test = TestContextAnnotationUtils.findMergedAnnotation(type, UittoTest.class);
        return test != null && test.freshNode();
    }

    private static MergedContextConfiguration configurationOf(Class<?> type) {
        return BootstrapUtils.resolveTestContextBootstrapper(type).buildMergedContextConfiguration();
    }
}
