package org.uitto.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.opentelemetry.api.OpenTelemetry;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.event.ContextClosedEvent;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.internal.live.WatchShutdown;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Transactions;
import org.uitto.metrics.UittoMetrics;
import org.uitto.tracing.UittoTracing;

/**
 * Starts an actor system from the properties {@code uitto.*} and {@code pekko.*}, and hosts each bean of type
 * {@link org.uitto.entity.Entity} or {@link org.uitto.ReplicatedActor} in it. Provides {@link ActorSystem}, {@link Raft}, {@link Transactions},
 * {@link BlockingTransactions} and {@link ClusterSharding} as beans. It starts each {@link org.uitto.entity.Table} in the application's packages, whose
 * {@code Records} and {@code BlockingRecords} are beans too. With {@code uitto.enabled=false}, it does nothing.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@Conditional(EnabledCondition.class)
public final class UittoAutoConfiguration {
    UittoAutoConfiguration() {}

    @Bean(UittoNode.BEAN)
    UittoNode uittoNode(ConfigurableApplicationContext context) {
        return new UittoNode(context);
    }

    @Bean
    static TableBeans uittoTables(ConfigurableApplicationContext context) {
        return new TableBeans(context);
    }

    @Bean(destroyMethod = "")
    ActorSystem<Void> uittoActorSystem(UittoNode node) {
        return node.system();
    }

    @Bean
    Raft uittoRaft(UittoNode node) {
        return Raft.get(node.system());
    }

    @Bean
    ClusterSharding uittoClusterSharding(UittoNode node) {
        return ClusterSharding.get(node.system());
    }

    @Bean
    @ConditionalOnMissingBean
    Transactions uittoTransactions(UittoNode node) {
        return Transactions.of(node.system());
    }

    @Bean
    @ConditionalOnMissingBean
    BlockingTransactions uittoBlockingTransactions(UittoNode node) {
        return Transactions.of(node.system()).blocking();
    }

    @Bean
    SmartInitializingSingleton uittoTransactionalCheck(ConfigurableApplicationContext context) {
        return new TransactionalCheck(context.getBeanFactory());
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    NodeAvailability applicationAvailability(UittoNode node) {
        return new NodeAvailability(node.system().classicSystem());
    }

    @Bean
    static SourceAdapters uittoSourceAdapters(ObjectProvider<UittoNode> node) {
        return new SourceAdapters(() -> node.getObject().system());
    }

    /** The event precedes the graceful shutdown of the web server, which waits for open requests. */
    @Bean
    ApplicationListener<ContextClosedEvent> uittoWatchShutdown(UittoNode node, ConfigurableApplicationContext context) {
        return closed -> {
            if (closed.getApplicationContext().equals(context)) {
                WatchShutdown.of(node.system()).requested.complete(true);
            }
        };
    }

    @ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
    static class Mvc {
        @Bean
        static SourceAdapters.ForMvc uittoMvcSourceAdapters(ObjectProvider<UittoNode> node) {
            return new SourceAdapters.ForMvc(() -> node.getObject().system());
        }
    }

    @ConditionalOnClass(name = "org.springframework.transaction.TransactionManager")
    static class Databases {
        @Bean
        static SpringTransactions uittoSpringTransactions() {
            return new SpringTransactions();
        }
    }

    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        MeterBinder uittoMetrics(UittoNode node) {
            return registry -> UittoMetrics.bind(node.system(), registry);
        }
    }

    @ConditionalOnClass(OpenTelemetry.class)
    static class Tracing {
        @Bean
        SmartInitializingSingleton uittoTracing(UittoNode node, ObjectProvider<OpenTelemetry> beans) {
            return () -> beans.ifUnique(openTelemetry -> UittoTracing.bind(node.system(), openTelemetry));
        }
    }
}
