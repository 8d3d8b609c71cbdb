package org.uitto.spring;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.uitto.replicated.internal.part.TransactionScope;

/** Refuses writes and commands while a transaction of Spring is open on their thread, because its rollback would not undo them. */
final class SpringTransactions
        implements BeanPostProcessor, TransactionExecutionListener, TransactionScope.ForeignTransactions {
    private static final boolean HAS_TESTS = ClassUtils.isPresent(
            "org.springframework.test.context.transaction.TestTransaction", SpringTransactions.class.getClassLoader());

    /** Notices the commit. Spring itself reports a transaction as active during its {@code afterCommit} callbacks. */
    private static final class CommitMarker implements TransactionSynchronization {
        private boolean isCommitted;

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            isCommitted = true;
        }
    }

    SpringTransactions() {
        TransactionScope.refuseDuring(this);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            manager.addListener(this);
        }
        return bean;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new CommitMarker());
        }
    }

    @Override
    public void abort(RuntimeException failure) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                throw failure;
            }
        });
    }

    @Override
    public Optional<String> refusal() {
        if (!isOpen() || isOwnedByTest()) {
            return Optional.empty();
        }
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        return Optional.of("a transaction of Spring is open on its thread" + (name == null ? "" : " (" + name + ")")
                + ", whose rollback would not undo it. " + TransactionalCheck.PROCEDURES
                + " To write independently of the database, do so after the commit, or in a method with"
                + " @Transactional(propagation = NOT_SUPPORTED). See docs/guide/spring-boot.md.");
    }

    private static boolean isOpen() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .noneMatch(each -> each instanceof CommitMarker marker && marker.isCommitted);
    }

    /** An annotated method that joins a test's transaction is refused, as it would be in production. */
    private static boolean isOwnedByTest() {
        if (!HAS_TESTS || !TestTransaction.isActive()) {
            return false;
        }
        try {
            TransactionAspectSupport.currentTransactionStatus();
            return false;
        } catch (NoTransactionException _) {
            return true;
        }
    }
}
