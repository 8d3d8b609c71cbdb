package org.uitto.journal;

import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/**
 * An event and its tags, unwrapped from Pekko's {@code Tagged}. A replay returns the event without the wrapper.
 *
 * @param tags sorted; may be empty
 */
record EventWithTags(Object event, Set<String> tags) {
    static EventWithTags of(Object payload) {
        if (!(payload instanceof Tagged)) {
            return new EventWithTags(payload, Set.of());
        }
        Set<String> tags = new TreeSet<>();
        Object event = payload;
        while (event instanceof Tagged tagged) { // Both an actor and an event adapter may have wrapped it.
            tags.addAll(CollectionConverters.asJava(tagged.tags()));
            event = tagged.payload();
        }
        return new EventWithTags(event, tags);
    }
}
