package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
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
        deleteEntities = true,
        classes = CounterApplication.class,
        webEnvironment = WebEnvironment.NONE,
        properties = "uitto.proxy.give-up-after=60s")
@DirtiesContext
class DeleteEntitiesTest {
    private static final Set<CounterApplication> STARTED = new HashSet<>();

    private final CounterApplication application;

    DeleteEntitiesTest(@Autowired CounterApplication application) {
        this.application = application;
    }

    private int add(int amount, String key) {
        return application.add("a", amount, key).toCompletableFuture().join();
    }

    @BeforeEach
    void fill() {
        assertEquals(100, add(100, "fill"));
    }

    @RepeatedTest(3)
    void startsWithOnlyItsOwnDataInTheSameApplication(RepetitionInfo repetition) {
        int amount = repetition.getCurrentRepetition();
        STARTED.add(application);

        assertEquals(100 + amount, add(amount, "key"));
        assertEquals(100 + amount, add(amount, "key"));
        assertEquals(1, STARTED.size());
    }

    @Nested
    class InANestedClass {
        @Test
        void theEntitiesAreDeletedToo() {
            assertEquals(107, add(7, "key"));
        }
    }
}
