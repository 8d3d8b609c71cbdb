package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RowStateMachineTest {
    @Test
    void forwardsEveryDefaultMethod() {
        assertEquals(
                List.of(),
                Stream.of(RowStateMachine.class.getMethods())
                        .filter(Method::isDefault)
                        .toList());
    }
}
