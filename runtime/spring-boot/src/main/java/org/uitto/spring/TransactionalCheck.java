package org.uitto.spring;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Stops the start if the application uses {@code @Transactional}, of Spring or Jakarta, where it does nothing. */
record TransactionalCheck(ListableBeanFactory beans) implements SmartInitializingSingleton {
    static final String PROCEDURES =
            "To make Uitto's writes atomic, put them into a procedure, and call it with the bean BlockingTransactions from a method without the annotation.";

    /** The names of Spring's propagations, and of Jakarta's, that start no transaction. */
    private static final Set<String> WITHOUT_TRANSACTION = Set.of("NOT_SUPPORTED", "NEVER", "SUPPORTS");

    @Override
    public void afterSingletonsInstantiated() {
        boolean hasManager = hasBean("org.springframework.transaction.TransactionManager");
        if (hasManager && hasBean("org.springframework.transaction.interceptor.TransactionAspectSupport")) {
            return;
        }
        List<String> annotated = Stream.of(beans.getBeanDefinitionNames())
                .map(name -> beans.getType(name, false))
                .filter(Objects::nonNull)
                .<Class<?>>map(ClassUtils::getUserClass)
                .distinct()
                .filter(this::reliesOnTransactions)
                .map(Class::getName)
                .toList();
        if (!annotated.isEmpty()) {
            throw new ConfigurationException(
                    "@Transactional does nothing in " + String.join(", ", annotated) + ", because "
                            + (hasManager
                                    ? "@EnableTransactionManagement is missing"
                                    : "there is no transaction manager")
                            + ": each write commits at once, and an exception does not undo it. " + PROCEDURES
                            + " Otherwise remove the annotation, or give it propagation = NOT_SUPPORTED. See docs/guide/spring-boot.md.");
        }
    }

    private boolean hasBean(String type) {
        ClassLoader loader = TransactionalCheck.class.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        beans, ClassUtils.resolveClassName(type, loader), true, false)
                                .length
                        > 0;
    }

    private boolean reliesOnTransactions(Class<?> type) {
        try {
            return isOwn(type)
                    && Stream.<AnnotatedElement>concat(
                                    Stream.of(type), Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                            .anyMatch(TransactionalCheck::startsTransaction);
        } catch (LinkageError | IllegalStateException _) {
            return false; // The bean of a library may name classes that are absent.
        }
    }

    /** Excludes the beans of libraries, whose annotations the application cannot change. */
    private boolean isOwn(Class<?> type) {
        String name = type.getName();
        return !name.startsWith("org.springframework.")
                && (!AutoConfigurationPackages.has(beans)
                        || AutoConfigurationPackages.get(beans).stream()
                                .anyMatch(own -> own.isEmpty() || name.startsWith(own + "."))
                        || Stream.of(type.getDeclaredFields())
                                .anyMatch(field -> field.getType().getName().startsWith("org.uitto.")));
    }

    private static boolean startsTransaction(AnnotatedElement element) {
        return MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
                .filter(annotation -> annotation.getType().getSimpleName().equals("Transactional"))
                .findFirst()
                .filter(annotation -> !WITHOUT_TRANSACTION.contains(propagationOf(annotation)))
                .isPresent();
    }

    private static String propagationOf(MergedAnnotation<?> annotation) {
        return annotation
                .getValue("propagation")
                .or(() -> annotation.getValue("value"))
                .map(Object::toString)
                .orElse("");
    }
}
