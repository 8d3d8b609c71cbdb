package org.uitto.replicated.internal.messaging;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.machine.Route;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.protocol.RetrySchedule;

/**
 * Passes the committed messages of the outbox to the groups of their receivers, on the leader. Each of these groups has its own queue, with
 * one batch in flight. Not thread-safe.
 */
final class Relay {
    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
    /** Fits into one remote message by default. */
    private static final int MAX_BATCH_BYTES = 96 * 1024;
    /** Only for a lost reply, because the proxy reports its own timeout. */
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(50);
    private static final Duration NEW_PEER_DELAY = Duration.ofMillis(5);
    private static final long WARN_AFTER_MILLIS = 5_000;
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    /** A former peer may no longer exist. */
    private static final int MAX_PROBE_ATTEMPTS = 20;

    private static final String OTHER_SLICES =
            "The group owns other slices than expected, and the first group of its type has not reported the current ones yet";

    private record Pending(long history, long number, int receiverSlice) {}

    /** The messages for one group, in order. */
    private static final class Channel {
        final String receiver;
        final Route route;
        final Deque<Pending> queue = new ArrayDeque<>();
        /** The highest acknowledged number by history, which may not be committed here yet. */
        final Map<Long, Long> acknowledged = new TreeMap<>();

        List<String> blockedIds = List.of();
        boolean isProbeDue;
        boolean isProbeScheduled;
        boolean isBusy;
        int failureCount;
        long warnAtMillis;
        String error = "";

        Channel(String receiver, Route route) {
            this.receiver = receiver;
            this.route = route;
        }
    }

    private final MessagingContext context;
    private final Supplier<List<Long>> supersededHistories;
    /** By the receiver's name, and then by first slice. */
    private final Map<String, NavigableMap<Integer, Channel>> channels = new LinkedHashMap<>();
    /** The receivers whose groups are being looked up. */
    private final Set<String> lookups = new HashSet<>();

    private final Set<Long> pauses = new HashSet<>();
    private final List<Runnable> afterPause = new ArrayList<>();
    private MessageTable committed;
    private long lastQueued;

    Relay(MessagingContext context, MessageTable committed, Supplier<List<Long>> supersededHistories) {
        this.context = context;
        this.committed = committed;
        this.supersededHistories = supersededHistories;
    }

    void onCommitted(MessageTable table) {
        committed = table;
        if (table.lastSent() > lastQueued) {
            table.after(MessageTable.OUTBOX, lastQueued).forEach(row -> {
                Message message = Message.ofBytes(row.value());
                channelTo(message.receiver())
                        .queue
                        .add(new Pending(
                                message.history(),
                                message.number(),
                                message.receiver().slice()));
            });
            lastQueued = table.lastSent();
            sendAll();
        }
    }

    private Channel channelTo(Message.Party receiver) {
        return channelsOf(receiver.name()).floorEntry(receiver.slice()).getValue();
    }

    /** A receiver is assumed to have one group, until that refuses a batch. */
    private NavigableMap<Integer, Channel> channelsOf(String receiver) {
        return channels.computeIfAbsent(receiver, name -> channelsFor(name, List.of(new Route(name, Slices.ALL))));
    }

    private static NavigableMap<Integer, Channel> channelsFor(String receiver, List<Route> routes) {
        NavigableMap<Integer, Channel> bySlice = new TreeMap<>();
        routes.forEach(route -> bySlice.put(route.slices().first(), new Channel(receiver, route)));
        return bySlice;
    }

    /** Returns whether the group of {@code receiver} has asked for no more messages to it. */
    boolean isBlocked(Message.Party receiver) {
        List<String> blockedIds = channelTo(receiver).blockedIds;
        return blockedIds.contains(receiver.entityId()) || blockedIds.contains("");
    }

    /** Sends a batch to each group of {@code receiver}, even an empty one. */
    void probe(String receiver) {
        channelsOf(receiver).values().forEach(this::probe);
    }

    private void probe(Channel channel) {
        channel.isProbeDue = true;
        send(channel);
    }

    /** Drops what a retired receiver has acknowledged, which a new one of that name would report as lost. */
    void forget(String receiver) {
        channelsOf(receiver).values().forEach(channel -> {
            channel.acknowledged.clear();
            onBlocked(channel, List.of());
        });
    }

    /** Asks each group of {@code sender} for a probe. */
    void requestProbes(String sender, int attempt) {
        AtomicBoolean mayRetry = new AtomicBoolean(attempt < MAX_PROBE_ATTEMPTS);
        Consumer<String> retry = _ -> {
            if (mayRetry.getAndSet(false)) {
                context.after(PROBE_INTERVAL, () -> requestProbes(sender, attempt + 1));
            }
        };
        this.<MessageCommand.Routes>ask(
                sender,
                MessageCommand.GetRoutes::new,
                reply -> reply.routes()
                        .forEach(route -> this.<Boolean>ask(
                                route.group(),
                                replyTo -> new MessageCommand.Probe(context.name, replyTo),
                                _ -> {},
                                retry)),
                retry);
    }

    private void sendAll() {
        channels.values().forEach(bySlice -> bySlice.values().forEach(this::send));
    }

    private void send(Channel channel) {
        if (channel.isBusy
                || (channel.queue.isEmpty() && !channel.isProbeDue)
                || !pauses.isEmpty()
                || committed.slices.isEmpty()) {
            return;
        }
        List<Pending> batch = new ArrayList<>();
        List<byte[]> messages = new ArrayList<>();
        long freeBytes = Math.min(MAX_BATCH_BYTES, context.settings.maxMessageBytes());
        for (Iterator<Pending> each = channel.queue.iterator(); each.hasNext(); ) {
            Pending pending = each.next();
            byte[] message = committed.get(MessageTable.OUTBOX, pending.number);
            if (message == null) {
                each.remove(); // Discarded, erased, or moved by a split.
            } else if (message.length > freeBytes && !batch.isEmpty()) {
                break;
            } else {
                batch.add(pending);
                messages.add(message);
                freeBytes -= message.length;
            }
        }
        if (!batch.isEmpty() && isPeer(committed, channel.receiver)) {
            deliver(channel, batch, messages);
        } else if (!batch.isEmpty() || channel.isProbeDue) {
            deliver(channel, List.of(), List.of());
        }
    }

    /** A receiver gets its first message only after it is recorded here, so that an erasure finds every copy. */
    private static boolean isPeer(MessageTable table, String receiver) {
        return table.named(MessageTable.ACKNOWLEDGED, receiver).findAny().isPresent();
    }

    private void deliver(Channel channel, List<Pending> batch, List<byte[]> messages) {
        Slices to = channel.route.slices();
        committed
                .named(MessageTable.ACKNOWLEDGED, channel.receiver)
                .forEach(row -> channel.acknowledged.merge(
                        MessageTable.numberOf(row),
                        HighWaterMarks.ofBytes(row.value()).highestIn(to),
                        Math::max));
        channel.isBusy = true;
        if (channel.failureCount == 0) {
            channel.warnAtMillis = context.nowMillis() + WARN_AFTER_MILLIS;
        }
        this.<MessageCommand.Delivered>ask(
                channel.route.group(),
                replyTo -> new MessageCommand.Deliver(
                        context.name,
                        committed.slices,
                        to,
                        new TreeMap<>(channel.acknowledged),
                        committed.historyEnds(supersededHistories.get()),
                        messages,
                        replyTo),
                reply -> {
                    if (reply.isAccepted()) {
                        onBlocked(channel, reply.blockedIds());
                        onAccepted(channel, batch);
                    } else {
                        onOtherSlices(channel);
                    }
                },
                error -> onFailed(channel, error));
    }

    private <T> void ask(
            String group,
            Function<ActorRef<T>, MessageCommand> request,
            Consumer<T> onReply,
            Consumer<String> onError) {
        CompletionStageConverter.direct(AskPattern.<Object, T>ask(
                        context.setup.proxies().apply(new GroupId(group)),
                        request::apply,
                        ASK_TIMEOUT,
                        context.machine.system().scheduler()))
                .whenComplete((reply, failure) -> context.execute(() -> {
                    if (failure == null) {
                        onReply.accept(reply);
                    } else {
                        onError.accept(
                                String.valueOf(StageFailures.causeOf(failure).getMessage()));
                    }
                }));
    }

    private void onBlocked(Channel channel, List<String> entityIds) {
        channel.blockedIds = entityIds;
        channel.isProbeDue = false;
        if (!entityIds.isEmpty() && !channel.isProbeScheduled) {
            channel.isProbeScheduled = true;
            context.after(PROBE_INTERVAL, () -> {
                channel.isProbeScheduled = false;
                probe(channel);
            });
        }
    }

    private void onAccepted(Channel channel, List<Pending> batch) {
        if (!pauses.isEmpty()) {
            afterPause.add(() -> onAccepted(channel, batch));
            return;
        }
        Map<Long, Long> highest = new TreeMap<>();
        for (Pending pending : batch) {
            highest.put(pending.history, pending.number);
            channel.queue.poll(); // Empty if the channel was replaced.
        }
        channel.acknowledged.putAll(highest);
        context.submit(table -> {
            if (!isPeer(table, channel.receiver)) {
                table.set(table.key(MessageTable.ACKNOWLEDGED, channel.receiver, 0), new byte[0]);
            }
            batch.forEach(pending -> table.remove(table.key(MessageTable.OUTBOX, pending.number)));
            highest.forEach((history, number) ->
                    table.raise(MessageTable.ACKNOWLEDGED, channel.receiver, history, channel.route.slices(), number));
        });
        channel.failureCount = 0;
        if (isPeer(committed, channel.receiver)) {
            sendNext(channel);
        } else { // Without a delay, empty batches would follow each other until the receiver's row is committed.
            context.after(NEW_PEER_DELAY, () -> sendNext(channel));
        }
    }

    private void sendNext(Channel channel) {
        channel.isBusy = false;
        send(channel);
    }

    /** This is the normal reply of a type with several groups to a new leader, so the delay of the warning starts with it. */
    private void onOtherSlices(Channel channel) {
        if (channel.failureCount == 0 || !channel.error.equals(OTHER_SLICES)) {
            channel.warnAtMillis = Math.max(channel.warnAtMillis, context.nowMillis() + WARN_AFTER_MILLIS);
        }
        onFailed(channel, OTHER_SLICES);
    }

    private void onFailed(Channel channel, String error) {
        channel.error = error;
        channel.failureCount++;
        if (channel.failureCount >= MAX_PROBE_ATTEMPTS) {
            onBlocked(channel, List.of());
        }
        if (context.nowMillis() >= channel.warnAtMillis) {
            channel.warnAtMillis = Long.MAX_VALUE;
            LOG.warn(
                    "Group {} cannot deliver durable messages to {}, and keeps trying. Is the receiver started and upgraded? {}",
                    context.group(),
                    channel.route.group(),
                    error);
        }
        String receiver = channel.receiver;
        if (lookups.add(receiver)) {
            this.<MessageCommand.Routes>ask(
                    receiver,
                    MessageCommand.GetRoutes::new,
                    reply -> onRoutes(receiver, reply.routes()),
                    _ -> lookups.remove(receiver));
        }
        context.after(
                Duration.ofNanos(RetrySchedule.nanosAfter(FIRST_RETRY_DELAY, channel.failureCount)),
                () -> sendNext(channel));
    }

    /** Batches that are still in flight do no harm, because the receiver drops duplicates. */
    private void onRoutes(String receiver, List<Route> all) {
        List<Route> routes =
                all.stream().filter(route -> !route.slices().isEmpty()).toList();
        lookups.remove(receiver);
        Collection<Channel> before =
                Objects.requireNonNull(channels.get(receiver)).values();
        if (!routes.isEmpty()
                && !routes.equals(before.stream().map(channel -> channel.route).toList())) {
            NavigableMap<Integer, Channel> after = channelsFor(receiver, routes);
            before.stream()
                    .flatMap(channel -> channel.queue.stream())
                    .sorted(Comparator.comparingLong(Pending::number))
                    .forEach(pending -> after.floorEntry(pending.receiverSlice)
                            .getValue()
                            .queue
                            .add(pending));
            boolean isProbeDue = before.stream().anyMatch(channel -> channel.isProbeDue);
            after.values().forEach(channel -> channel.isProbeDue = isProbeDue);
            before.forEach(channel -> {
                channel.queue.clear();
                channel.isProbeDue = false;
            });
            channels.put(receiver, after);
            sendAll();
        }
    }

    /** Returns the number and the error of the first messages for each group whose last batch has failed. */
    SortedMap<Long, String> failures(int limit) {
        SortedMap<Long, String> errors = new TreeMap<>();
        channels.values().stream()
                .flatMap(bySlice -> bySlice.values().stream())
                .filter(channel -> channel.failureCount > 0)
                .forEach(channel -> channel.queue.stream()
                        .filter(pending -> committed.get(MessageTable.OUTBOX, pending.number) != null)
                        .limit(limit)
                        .forEach(pending -> errors.put(pending.number, channel.error)));
        return errors;
    }

    void pause(long id, Duration atMost) {
        pauses.add(id);
        context.after(atMost, () -> resume(id));
    }

    /** Returns whether the pause has lasted until now. */
    boolean resume(long id) {
        boolean hasLasted = pauses.remove(id);
        List<Runnable> waited = List.copyOf(afterPause);
        afterPause.clear();
        waited.forEach(Runnable::run);
        sendAll();
        return hasLasted;
    }
}
