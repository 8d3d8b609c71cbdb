package org.uitto.spring;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.uitto.testkit.entity.TestClock;

/** Provides the {@link TestClock} of a {@link UittoTest}. */
final class TestClockConfiguration {
    @Bean
    @Lazy
    TestClock uittoTestClock(UittoNode node) {
        return TestClock.of(node.system());
    }
}
