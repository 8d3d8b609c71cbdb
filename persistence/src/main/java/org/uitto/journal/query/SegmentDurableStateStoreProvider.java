package org.uitto.journal.query;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.uitto.journal.query.internal.DurableStates;
import org.uitto.journal.query.javadsl.SegmentDurableStateStore;

/** The plugin class of the embedded journal's durable state store. */
@InternalApi
public final class SegmentDurableStateStoreProvider implements DurableStateStoreProvider {
    private final DurableStates<Object> states;

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code plugin}
     */
    public SegmentDurableStateStoreProvider(ExtendedActorSystem system, Config config, String plugin) {
        states = new DurableStates<>(system, config, plugin);
    }

    @Override
    public SegmentDurableStateStore<Object> javadslDurableStateStore() {
        return new SegmentDurableStateStore<>(states);
    }

    @Override
    public org.uitto.journal.query.scaladsl.SegmentDurableStateStore<Object> scaladslDurableStateStore() {
        return new org.uitto.journal.query.scaladsl.SegmentDurableStateStore<>(states);
    }
}
