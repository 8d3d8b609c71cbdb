package org.uitto.spring;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;

/** Warns about {@code @Transactional}, of Spring or Jakarta, where it seems to be meant for Uitto, on which it has no effect. */
record TransactionalCheck(ListableBeanFactory beans) implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionalCheck.class);
    private static final String SPRING_TRANSACTIONS = "org.springframework.transaction.TransactionManager";
    private static final Set<Class<?>> UITTO_TYPES =
            Set.of(Records.class, BlockingRecords.class, ClusterSharding.class);

    @Override
    public void afterSingletonsInstantiated() {
        List<String> found = suspects();
        if (!found.isEmpty()) {
            LOG.warn(
                    "@Transactional has no effect on Uitto's records and entities, but is used by {}. Each write commits at once, and an exception does not undo it."
                            + " Call a procedure with the bean BlockingTransactions for these; see docs/guide/transactions.md.",
                    found);
        }
    }

    /** Returns the annotated classes: all if there is no database with transactions, and otherwise those that use Uitto directly. */
    List<String> suspects() {
        List<Class<?>> types = Stream.of(beans.getBeanDefinitionNames())
                .map(name -> beans.getType(name, false))
                .filter(Objects::nonNull)
                .<Class<?>>map(ClassUtils::getUserClass)
                .distinct()
                .toList();
        boolean hasDatabase = types.stream().anyMatch(TransactionalCheck::managesTransactions);
        return types.stream()
                .filter(type -> !type.getName().startsWith("org.springframework.") && isSuspect(type, hasDatabase))
                .map(Class::getName)
                .toList();
    }

    private static boolean managesTransactions(Class<?> type) {
        return Stream.of(type.getInterfaces()).anyMatch(TransactionalCheck::managesTransactions)
                || type.getName().equals(SPRING_TRANSACTIONS)
                || (type.getSuperclass() != null && managesTransactions(type.getSuperclass()));
    }

    private static boolean isSuspect(Class<?> type, boolean hasDatabase) {
        try {
            return (!hasDatabase
                            || Stream.of(type.getDeclaredFields())
                                    .anyMatch(field -> UITTO_TYPES.contains(field.getType())))
                    && (isAnnotated(type)
                            || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                                    .anyMatch(TransactionalCheck::isAnnotated));
        } catch (LinkageError | IllegalStateException _) {
            return false; // The bean of a library may name classes that are absent.
        }
    }

    private static boolean isAnnotated(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().equals("Transactional"));
    }
}
