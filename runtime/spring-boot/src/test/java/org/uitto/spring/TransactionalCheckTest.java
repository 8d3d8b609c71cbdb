package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** {@code @Transactional} without a database. */
class TransactionalCheckTest {
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    @Transactional
    static class OnClass {}

    interface Service {
        @Transactional
        void save();
    }

    static class OnInterface implements Service {
        @Override
        public void save() {}
    }

    static class WithoutTransaction {
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void save() {}
    }

    private void start(Class<?>... types) {
        List.of(types).forEach(type -> beans.registerBeanDefinition(type.getName(), new RootBeanDefinition(type)));
        new TransactionalCheck(beans).afterSingletonsInstantiated();
    }

    private void assertRefused(List<String> parts, Class<?>... types) {
        String message =
                assertThrows(ConfigurationException.class, () -> start(types)).toString();
        parts.forEach(part -> assertTrue(message.contains(part), message));
    }

    @Test
    void anAnnotationThatDoesNothingStopsTheStart() {
        AutoConfigurationPackages.register(beans, "org.uitto.spring");

        assertRefused(
                List.of(
                        OnClass.class.getName() + ", " + OnInterface.class.getName()
                                + ", because there is no transaction manager",
                        "procedure",
                        "NOT_SUPPORTED"),
                OnClass.class,
                WithoutTransaction.class,
                OnInterface.class);
    }

    @Test
    void aManagerMustAlsoBeApplied() {
        assertRefused(List.of("@EnableTransactionManagement"), OnClass.class, JdbcTransactionManager.class);
        assertDoesNotThrow(() -> start(TransactionInterceptor.class));
    }

    @Test
    void theBeanOfALibraryIsAccepted() {
        AutoConfigurationPackages.register(beans, "com.example");

        assertDoesNotThrow(() -> start(OnClass.class));
    }
}
