package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.ConsumerGroup;
import org.uitto.samples.redis.types.ConsumerGroup.Delivery;
import org.uitto.samples.redis.types.OrderStatisticTree;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode.Entry;

/**
 * The commands on a consumer group's pending entries: {@code XACK}, {@code XPENDING}, {@code XCLAIM} and
 * {@code XAUTOCLAIM}.
 */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class PendingEntryCommands {
    private static final int TRIES_PER_CLAIM = 10;
    private static final long DEFAULT_CLAIMS = 100;
    private static final long MAX_CLAIMS = Long.MAX_VALUE / 16;

    private PendingEntryCommands() {}

    static void addTo(CommandTable all) {
        all.add("xack", -4, "write fast", PendingEntryCommands::acknowledge);
        all.add("xpending", -3, "readonly", PendingEntryCommands::listPending);
        all.add("xclaim", -6, "write fast", PendingEntryCommands::claim);
        all.add("xautoclaim", -6, "write fast", PendingEntryCommands::autoClaim);
    }

    private static @Nullable ConsumerGroup find(CommandInvocation call, @Nullable Stream stream) {
        return stream == null ? null : stream.groups().get(call.arg(2));
    }

    private static RedisError noGroup(CommandInvocation call) {
        return new RedisError("NOGROUP No such key '" + call.arg(1) + "' or consumer group '" + call.arg(2) + "'");
    }

    private static Reply acknowledge(CommandInvocation call) {
        Stream stream = call.get(call.arg(1), Stream.class);
        ConsumerGroup before = find(call, stream);
        if (stream == null || before == null) {
            return Reply.ZERO;
        }
        ConsumerGroup after = before;
        for (Bytes id : call.args().subList(3, call.count())) {
            after = after.acknowledged(StreamId.exactly(id));
        }
        if (after != before) {
            call.put(call.arg(1), stream.with(call.arg(2), after));
        }
        return Reply.of(before.pending().size() - after.pending().size());
    }

    private static Reply listPending(CommandInvocation call) {
        boolean isSummary = call.count() == 3;
        boolean hasIdle = call.is(3, "IDLE");
        int at = hasIdle ? 5 : 3;
        if (!isSummary && (call.count() < at + 3 || call.count() > at + 4)) {
            throw RedisError.syntax();
        }
        long minIdle = hasIdle ? call.integer(4) : 0;
        long max = isSummary ? 0 : Math.max(0, call.integer(at + 2));
        StreamId start = isSummary ? StreamId.MIN : StreamId.start(call.arg(at));
        StreamId end = isSummary ? StreamId.MAX : StreamId.end(call.arg(at + 1));
        ConsumerGroup group = find(call, call.get(call.arg(1), Stream.class));
        if (group == null) {
            throw noGroup(call);
        } else if (isSummary) {
            return summary(group);
        }
        OrderStatisticTree<StreamId, ?> ids =
                at + 3 < call.count() ? group.pendingOf(call.arg(at + 3)) : group.pending();
        List<Reply> rows = new ArrayList<>();
        for (var rest = ids.from(ids.rank(start)); rest.hasNext() && rows.size() < max; ) {
            StreamId id = rest.next().getKey();
            Delivery delivery = group.pending().get(id);
            if (end.isBefore(id)) {
                break;
            } else if (delivery != null && call.nowMillis() - delivery.atMillis() >= minIdle) {
                rows.add(Reply.array(
                        id.reply(),
                        Reply.of(delivery.consumer()),
                        Reply.of(Math.max(0, call.nowMillis() - delivery.atMillis())),
                        Reply.of(delivery.count())));
            }
        }
        return Reply.array(rows);
    }

    private static Reply summary(ConsumerGroup group) {
        int size = group.pending().size();
        if (size == 0) {
            return Reply.array(Reply.ZERO, Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
        }
        List<Reply> owners = new ArrayList<>();
        for (Map.Entry<Bytes, ConsumerGroup.Consumer> each : group.consumers()) {
            int count = each.getValue().pending().size();
            if (count > 0) {
                owners.add(Reply.array(Reply.of(each.getKey()), Reply.of(Bytes.of(count))));
            }
        }
        return Reply.array(
                Reply.of(size),
                group.pending().at(0).getKey().reply(),
                group.pending().at(size - 1).getKey().reply(),
                Reply.array(owners));
    }

    /** Claims entries for one consumer, one by one. */
    private static final class Claim {
        private final CommandInvocation call;
        private final Stream stream;
        private final Bytes consumer;
        private final long minIdle;
        private final boolean onlyIds;
        private final List<Reply> claimed = new ArrayList<>();
        private final List<Reply> deleted = new ArrayList<>();
        private ConsumerGroup group;
        private long atMillis;
        private long count = -1;

        Claim(CommandInvocation call, long minIdle, boolean onlyIds) {
            Stream found = call.get(call.arg(1), Stream.class);
            ConsumerGroup before = find(call, found);
            if (found == null || before == null) {
                throw noGroup(call);
            }
            this.call = call;
            this.stream = found;
            this.group = before;
            this.consumer = call.arg(3);
            this.minIdle = minIdle;
            this.onlyIds = onlyIds;
            this.atMillis = call.nowMillis();
        }

        /** @param isForced whether to claim an entry that is not pending */
        void take(StreamId id, boolean isForced) {
            Delivery before = group.pending().get(id);
            Entry entry = stream.find(id);
            if (entry == null) {
                if (before != null) {
                    group = group.acknowledged(id);
                    deleted.add(id.reply());
                }
            } else if (before == null ? isForced : call.nowMillis() - before.atMillis() >= minIdle) {
                long deliveries = before == null ? 1 : before.count();
                if (claimed.isEmpty()) {
                    group = group.seen(consumer, call.nowMillis());
                }
                group = group.delivered(
                        id,
                        new Delivery(consumer, atMillis, count >= 0 ? count : onlyIds ? deliveries : deliveries + 1));
                call.budget().reserve(onlyIds ? 0 : (long) entry.fields().size() * RequestBudget.ELEMENT_BYTES);
                claimed.add(onlyIds ? id.reply() : entry.reply());
            }
        }

        void end() {
            if (group != stream.groups().get(call.arg(2))) {
                call.put(call.arg(1), stream.with(call.arg(2), group));
            }
        }
    }

    private static long minIdle(CommandInvocation call) {
        return Math.max(0, number(call, 4, "min-idle-time"));
    }

    private static long number(CommandInvocation call, int index, String what) {
        if (!Numbers.isInteger(call.arg(index))) {
            throw new RedisError("ERR Invalid " + what + " argument for "
                    + call.arg(0).toString().toUpperCase(java.util.Locale.ROOT));
        }
        return call.integer(index);
    }

    private static boolean isId(Bytes text) {
        try {
            StreamId.exactly(text);
            return true;
        } catch (RedisError invalid) {
            return false;
        }
    }

    private static Reply claim(CommandInvocation call) {
        new Claim(call, 0, true); // A missing group is reported before argument errors.
        long minIdle = minIdle(call);
        int options = 5;
        while (options < call.count() && isId(call.arg(options))) {
            options++;
        }
        boolean isForced = false;
        boolean onlyIds = false;
        long atMillis = call.nowMillis();
        long count = -1;
        StreamId last = StreamId.MIN;
        for (int i = options; i < call.count(); i++) {
            boolean isMore = i + 1 < call.count();
            if (call.is(i, "FORCE")) {
                isForced = true;
            } else if (call.is(i, "JUSTID")) {
                onlyIds = true;
            } else if (call.is(i, "IDLE") && isMore) {
                atMillis = call.nowMillis() - number(call, ++i, "IDLE option");
            } else if (call.is(i, "TIME") && isMore) {
                atMillis = number(call, ++i, "TIME option");
            } else if (call.is(i, "RETRYCOUNT") && isMore) {
                count = number(call, ++i, "RETRYCOUNT option");
            } else if (call.is(i, "LASTID") && isMore) {
                last = StreamId.exactly(call.arg(++i));
            } else {
                throw new RedisError("ERR Unrecognized XCLAIM option '" + call.arg(i) + "'");
            }
        }
        Claim claim = new Claim(call, minIdle, onlyIds);
        claim.atMillis = atMillis < 0 || atMillis > call.nowMillis() ? call.nowMillis() : atMillis;
        claim.count = count;
        if (claim.group.last().isBefore(last)) {
            claim.group = claim.group.at(last, claim.group.entriesRead());
        }
        for (Bytes id : call.args().subList(5, options)) {
            claim.take(StreamId.exactly(id), isForced);
        }
        claim.end();
        return Reply.array(claim.claimed);
    }

    private static Reply autoClaim(CommandInvocation call) {
        long minIdle = minIdle(call);
        StreamId start = StreamId.start(call.arg(5));
        long max = DEFAULT_CLAIMS;
        boolean onlyIds = false;
        for (int i = 6; i < call.count(); i++) {
            if (call.is(i, "COUNT") && i + 1 < call.count()) {
                max = call.integer(++i);
                if (max < 1 || max > MAX_CLAIMS) {
                    throw new RedisError("ERR COUNT must be > 0");
                }
            } else if (call.is(i, "JUSTID")) {
                onlyIds = true;
            } else {
                throw RedisError.syntax();
            }
        }
        Claim claim = new Claim(call, minIdle, onlyIds);
        OrderStatisticTree<StreamId, Delivery> pending = claim.group.pending();
        var rest = pending.from(pending.rank(start));
        for (long tries = max * TRIES_PER_CLAIM;
                tries > 0 && claim.claimed.size() + claim.deleted.size() < max && rest.hasNext();
                tries--) {
            claim.take(rest.next().getKey(), false);
        }
        claim.end();
        StreamId next = rest.hasNext() ? rest.next().getKey() : StreamId.MIN;
        return Reply.array(next.reply(), Reply.array(claim.claimed), Reply.array(claim.deleted));
    }
}
