package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

class TransactionalCheckTest {
    @Retention(RetentionPolicy.RUNTIME)
    @interface Transactional {}

    @Transactional
    static class OnClass {}

    static class OnMethod {
        @Transactional
        void save() {}
    }

    static class Plain {}

    @Test
    void namesTheBeansWhoseAnnotationHasNoEffect() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        List.of(OnClass.class, Plain.class, OnMethod.class)
                .forEach(type -> beans.registerBeanDefinition(type.getName(), new RootBeanDefinition(type)));

        assertEquals(
                List.of(OnClass.class.getName(), OnMethod.class.getName()), new TransactionalCheck(beans).suspects());
    }
}
