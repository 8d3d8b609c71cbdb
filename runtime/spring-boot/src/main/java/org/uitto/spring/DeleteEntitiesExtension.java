package org.uitto.spring;

import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.uitto.testkit.entity.EntityCleaner;

/** Implements {@link UittoTest#deleteEntities}. */
final class DeleteEntitiesExtension implements BeforeEachCallback {
    @Override
    public void beforeEach(ExtensionContext context) {
        UittoTest test =
                TestContextAnnotationUtils.findMergedAnnotation(context.getRequiredTestClass(), UittoTest.class);
        if (test != null && test.deleteEntities()) {
            SpringExtension.getApplicationContext(context)
                    .getBeanProvider(UittoNode.class)
                    .ifAvailable(node -> EntityCleaner.deleteAll(node.system()));
        }
    }
}
