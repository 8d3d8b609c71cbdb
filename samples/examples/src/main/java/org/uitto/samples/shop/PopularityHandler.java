package org.uitto.samples.shop;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;

/** Applies a batch of cart events with one tag to the {@link PopularityTable}. */
public class PopularityHandler extends JdbcHandler<List<EventEnvelope<Cart.Event>>, Transaction> {
    private final String tag;

    /** Creates the handler of the events with {@code tag}. */
    public PopularityHandler(String tag) {
        this.tag = tag;
    }

    @Override
    public void process(Transaction transaction, List<EventEnvelope<Cart.Event>> envelopes) throws Exception {
        Map<String, Long> changes = new HashMap<>();
        for (EventEnvelope<Cart.Event> envelope : envelopes) {
            if (envelope.event() instanceof Cart.ItemAdded added) {
                changes.merge(added.item(), (long) added.quantity(), Long::sum);
            } else if (envelope.event() instanceof Cart.ItemRemoved removed) {
                changes.merge(removed.item(), -removed.quantity(), Long::sum);
            }
        }
        PopularityTable.add(transaction, tag, changes);
    }
}
