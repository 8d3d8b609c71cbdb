package org.uitto.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.uitto.testkit.entity.TestClock;

/** Provides the {@link TestClock} of a {@link UittoTest}, if the optional test kit is present. */
@ConditionalOnClass(TestClock.class)
final class TestClockConfiguration {
    @Bean
    @Lazy
    TestClock uittoTestClock(UittoNode node) {
        return TestClock.of(node.system());
    }
}
