package org.uitto.spring;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches unless {@code uitto.enabled} is false. Spring's own condition would take {@code on} or a misspelled value for false. */
final class EnabledCondition implements Condition {
    static final String PROPERTY = "uitto.enabled";

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return Binder.get(context.getEnvironment())
                .bind(PROPERTY, Boolean.class)
                .orElseGet(() -> true);
    }
}
