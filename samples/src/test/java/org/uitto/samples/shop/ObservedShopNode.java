package org.uitto.samples.shop;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.projection.eventsourced.EventEnvelope;

/** A {@link ShopNode} that prints a line for each batch that its handlers receive. It exits when its standard input ends. */
final class ObservedShopNode {
    private static final String PREFIX = "batch ";

    private ObservedShopNode() {}

    /**
     * A batch that has reached a handler.
     *
     * @param atMillis when it arrived, since the epoch
     * @param delaysMillis the age of each event at that time, which counts from its command handler, before the commit
     */
    record Batch(String node, String tag, long atMillis, List<Long> delaysMillis) {
        static boolean isBatch(String line) {
            return line.startsWith(PREFIX) && line.endsWith("."); // A kill can truncate the last line.
        }

        static Batch parse(String node, String line) {
            String[] words = line.split(" ", -1);
            return new Batch(
                    node,
                    words[1],
                    Long.parseLong(words[2]),
                    Arrays.stream(words, 3, words.length - 1).map(Long::valueOf).toList());
        }

        /** Returns the timestamp of the last event. */
        long newestMillis() {
            return atMillis - delaysMillis.getLast();
        }
    }

    public static void main(String[] arguments) throws Exception {
        ShopNode.start(Path.of(arguments[0]), arguments[1], tag -> new PopularityHandler(tag) {
            @Override
            public void process(Transaction transaction, List<EventEnvelope<Cart.Event>> envelopes) throws Exception {
                long nowMillis = System.currentTimeMillis();
                StringBuilder line = new StringBuilder(PREFIX + tag + " " + nowMillis);
                envelopes.forEach(envelope -> line.append(' ').append(nowMillis - envelope.timestamp()));
                System.out.println(line.append(" ."));
                super.process(transaction, envelopes);
            }
        });
        while (System.in.read() >= 0) {
            // The input is ignored.
        }
        Runtime.getRuntime().halt(0);
    }
}
