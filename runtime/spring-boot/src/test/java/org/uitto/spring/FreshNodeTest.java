package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.test.annotation.DirtiesContext;

@Tag("thorough")
@UittoTest(
        classes = CounterApplication.class,
        freshNode = true,
        webEnvironment = WebEnvironment.NONE,
        properties = {"uitto.enabled=on", "uitto.proxy.give-up-after=60s"})
@DirtiesContext
class FreshNodeTest {
    private final CounterApplication application;

    FreshNodeTest(@Autowired CounterApplication application) {
        this.application = application;
    }

    @RepeatedTest(2)
    void startsWithoutEntitiesAndIdempotencyKeys(RepetitionInfo repetition) {
        int amount = repetition.getCurrentRepetition();

        assertEquals(
                amount,
                application.add("a", amount, "key").toCompletableFuture().join());
    }

    @Nested
    class InANestedClass {
        @Test
        void theEnclosingInstanceHasTheNewNode() {
            assertEquals(7, application.add("a", 7, "key").toCompletableFuture().join());
        }
    }
}
