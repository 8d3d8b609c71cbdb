package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

class EnabledConditionTest {
    private static List<String> actorSystemsWith(String property) {
        try (var context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(property, "uitto.node=${UNSET}").applyTo(context);
            context.register(UittoAutoConfiguration.class);
            context.refresh();
            return List.of(context.getBeanNamesForType(ActorSystem.class));
        }
    }

    @Test
    void aDisabledStarterReadsNoSettingAndStartsNoNode() {
        assertEquals(List.of(), actorSystemsWith("uitto.enabled=false"));
    }

    @Test
    void refusesAValueThatIsNoBoolean() {
        assertEquals(
                "uitto.enabled",
                assertThrows(BindException.class, () -> actorSystemsWith("uitto.enabled=ture"))
                        .getName()
                        .toString());
    }
}
