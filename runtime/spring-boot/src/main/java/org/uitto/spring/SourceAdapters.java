package org.uitto.spring;

import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ReactiveTypeDescriptor;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Lets a controller return a {@link Source}. WebFlux has its registry of reactive types as a bean. */
class SourceAdapters implements BeanPostProcessor {
    private final Supplier<ActorSystem<?>> system;

    SourceAdapters(Supplier<ActorSystem<?>> system) {
        this.system = system;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof ReactiveAdapterRegistry registry) {
            addTo(registry);
        }
        return bean;
    }

    final void addTo(ReactiveAdapterRegistry registry) {
        registry.registerReactiveType(
                ReactiveTypeDescriptor.multiValue(Source.class, Source::empty),
                source -> publisherOf((Source<?, ?>) source),
                Source::fromPublisher);
    }

    private <T> Publisher<T> publisherOf(Source<T, ?> source) {
        return subscriber -> source.runWith(Sink.<T>asPublisher(AsPublisher.WITHOUT_FANOUT), system.get())
                .subscribe(subscriber);
    }

    /** Spring MVC uses a registry of the whole JVM, which must not keep the actor system of one context. */
    static final class ForMvc extends SourceAdapters {
        ForMvc(Supplier<ActorSystem<?>> system) {
            super(system);
        }

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof RequestMappingHandlerAdapter handlers) {
                ReactiveAdapterRegistry shared = handlers.getReactiveAdapterRegistry();
                ReactiveAdapterRegistry own = new ReactiveAdapterRegistry() {
                    @Override
                    public @Nullable ReactiveAdapter getAdapter(@Nullable Class<?> type, @Nullable Object value) {
                        ReactiveAdapter known = shared.getAdapter(type, value);
                        return known == null ? super.getAdapter(type, value) : known;
                    }
                };
                addTo(own);
                handlers.setReactiveAdapterRegistry(own);
            }
            return bean;
        }
    }
}
