package org.uitto.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * An entity whose state is a chain of nested boxes, with a label that {@code equals} ignores. Its empty state is null.
 * A labelled box without an inner box counts as deleted.
 */
@SuppressWarnings("NullAway") // Code ported from Pekko may use null as a state, without a null checker.
final class Box extends ReplicatedBehavior<Box.Fill, Box.Fill, Box.Content> implements Deletable<Box.Content> {
    static final EntityTypeKey<Fill> KEY = EntityTypeKey.create(Fill.class, "Box");

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations { "org.uitto.entity.Box$Fill" = 1230, "org.uitto.entity.Box$Content" = 1231 }
            """);

    /** @param depth the number of nested boxes */
    record Fill(int depth, boolean isLabelled) implements KryoSerializable {}

    record Content(boolean isLabelled, @Nullable Content inner) implements KryoSerializable {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Content content
                    && (inner == null ? content.inner == null : inner.equals(content.inner));
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    @Override
    protected Content emptyState() {
        return null;
    }

    @Override
    protected CommandHandler<Fill, Fill, Content> commandHandler() {
        return (_, fill) -> Effect().persist(fill);
    }

    @Override
    public boolean isDeleted(Content content) {
        return content.isLabelled() && content.inner() == null;
    }

    @Override
    protected EventHandler<Content, Fill> eventHandler() {
        return (_, fill) -> {
            Content content = null;
            for (int i = 0; i < fill.depth(); i++) {
                content = new Content(fill.isLabelled(), content);
            }
            return content;
        };
    }
}
