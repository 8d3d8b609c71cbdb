package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/** The number of one node's subscribers for each channel and pattern that has any. */
public record SubscriberCounts(Map<Bytes, Integer> channels, Map<Bytes, Integer> patterns) {
    /** Returns the number of subscriptions that match {@code channel}. */
    public long receivers(Bytes channel, Function<Bytes, Glob> globs) {
        long receivers = channels.getOrDefault(channel, 0);
        for (Map.Entry<Bytes, Integer> each : patterns.entrySet()) {
            receivers += globs.apply(each.getKey()).matches(channel) ? each.getValue() : 0;
        }
        return receivers;
    }

    /** Implements {@code PUBSUB CHANNELS}, {@code NUMPAT} and {@code NUMSUB} over these nodes. */
    public static Reply query(List<SubscriberCounts> nodes, List<Bytes> arguments, Function<Bytes, Glob> globs) {
        if (arguments.get(1).is("NUMPAT")) {
            return Reply.of(nodes.stream()
                    .flatMap(node -> node.patterns.keySet().stream())
                    .distinct()
                    .count());
        } else if (arguments.get(1).is("CHANNELS")) {
            Glob pattern = globs.apply(arguments.size() > 2 ? arguments.get(2) : Bytes.of("*"));
            return Reply.bulks(nodes.stream()
                    .flatMap(node -> node.channels.keySet().stream())
                    .distinct()
                    .filter(pattern::matches)
                    .toList());
        }
        List<Reply> counts = new ArrayList<>();
        for (Bytes name : arguments.subList(2, arguments.size())) {
            counts.add(Reply.of(name));
            counts.add(Reply.of(nodes.stream()
                    .mapToLong(node -> node.channels.getOrDefault(name, 0))
                    .sum()));
        }
        return Reply.array(counts);
    }
}
