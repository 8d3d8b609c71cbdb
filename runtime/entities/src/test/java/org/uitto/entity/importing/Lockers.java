package org.uitto.entity.importing;

import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.state.scaladsl.Effect$;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;

/** A locker that holds one item, for Pekko and for Uitto. Its classes are bound to Jackson, and have no Kryo ids. */
final class Lockers {
    static final String BINDING =
            "pekko.actor.serialization-bindings { \"" + Bound.class.getName() + "\" = jackson-cbor }\n";

    private Lockers() {}

    public interface Bound {}

    /** Stores an item and replies with the previous one. An empty item deletes the state. */
    public record Put(String item, ActorRef<String> replyTo) implements Bound {}

    public record Content(String item) implements Bound {}

    /** Returns the effect that only Pekko's Scala API offers. Its class implements both APIs. */
    @SuppressWarnings("unchecked")
    private static EffectBuilder<Content> delete() {
        return (EffectBuilder<Content>) (Object) Effect$.MODULE$.delete();
    }

    /** The durable state behavior before the migration. */
    static final class Former extends DurableStateBehavior<Put, Content> {
        private final String plugin;

        Former(PersistenceId id, String plugin) {
            super(id);
            this.plugin = plugin;
        }

        @Override
        public String durableStateStorePluginId() {
            return plugin;
        }

        @Override
        public String tag() {
            return "lockers";
        }

        @Override
        public Content emptyState() {
            return new Content("");
        }

        @Override
        public CommandHandler<Put, Content> commandHandler() {
            return (before, put) -> (put.item().isEmpty() ? delete() : Effect().persist(new Content(put.item())))
                    .thenReply(put.replyTo(), _ -> before.item());
        }
    }

    /** The durable state behavior after the migration. */
    static final class Ported extends org.uitto.replicated.state.DurableStateBehavior<Put, Content> {
        Ported(PersistenceId id) {
            super(id);
        }

        @Override
        public String tag() {
            return "lockers";
        }

        @Override
        public Content emptyState() {
            return new Content("");
        }

        @Override
        public org.uitto.replicated.state.CommandHandler<Put, Content> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onAnyCommand((before, put) ->
                            Effect().persist(new Content(put.item())).thenReply(put.replyTo(), _ -> before.item()));
        }
    }

    /** The event sourced behavior before the migration. Each event is the new content. */
    static final class FormerLogged
            extends org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior<Put, Content, Content> {
        private final String journal;

        FormerLogged(PersistenceId id, String journal) {
            super(id);
            this.journal = journal;
        }

        @Override
        public String journalPluginId() {
            return journal;
        }

        @Override
        public String snapshotPluginId() {
            return "uitto.snapshot-store";
        }

        @Override
        public RetentionCriteria retentionCriteria() {
            return RetentionCriteria.snapshotEvery(2, 1).withDeleteEventsOnSnapshot();
        }

        @Override
        public Set<String> tagsFor(Content event) {
            return Set.of("lockers");
        }

        @Override
        public Content emptyState() {
            return new Content("");
        }

        @Override
        public org.apache.pekko.persistence.typed.javadsl.CommandHandler<Put, Content, Content> commandHandler() {
            return (before, put) ->
                    Effect().persist(new Content(put.item())).thenReply(put.replyTo(), _ -> before.item());
        }

        @Override
        public org.apache.pekko.persistence.typed.javadsl.EventHandler<Content, Content> eventHandler() {
            return (_, event) -> event;
        }
    }

    /** The event sourced behavior after the migration. */
    static final class PortedLogged extends EventSourcedBehavior<Put, Content, Content> {
        PortedLogged(PersistenceId id) {
            super(id);
        }

        @Override
        public Set<String> tagsFor(Content event) {
            return Set.of("lockers");
        }

        @Override
        public Content emptyState() {
            return new Content("");
        }

        @Override
        public org.uitto.replicated.CommandHandler<Put, Content, Content> commandHandler() {
            return (before, put) ->
                    Effect().persist(new Content(put.item())).thenReply(put.replyTo(), _ -> before.item());
        }

        @Override
        public EventHandler<Content, Content> eventHandler() {
            return (_, event) -> event;
        }
    }
}
