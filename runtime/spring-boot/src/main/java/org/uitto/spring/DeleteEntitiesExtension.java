package org.uitto.spring;

import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.uitto.testkit.entity.EntityCleaner;

/** Implements {@link UittoTest#deleteEntities}. */
final class DeleteEntitiesExtension implements BeforeEachCallback {
    @Override
    public void beforeEach(ExtensionContext context) {
        UittoTest test =
                TestContextAnnotationUtils.findMergedAnnotation(context.getRequiredTestClass(), UittoTest.class);
        if (test != null && test.deleteEntities()) {
            Assert.state(
                    ClassUtils.isPresent(
                            "org.uitto.testkit.entity.EntityCleaner", getClass().getClassLoader()),
                    "@UittoTest(deleteEntities = true) needs the test kit. Add org.uitto:uitto-testkit with scope test.");
            SpringExtension.getApplicationContext(context)
                    .getBeanProvider(UittoNode.class)
                    .ifAvailable(node -> EntityCleaner.deleteAll(node.system()));
        }
    }
}
