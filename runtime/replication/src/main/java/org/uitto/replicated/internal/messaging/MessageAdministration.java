package org.uitto.replicated.internal.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.MessageStatus.Kind;
import org.uitto.replicated.MessageStatus.Problem;
import org.uitto.replicated.ReplicationException;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Lists, retries and discards messages, on the leader. Not thread-safe. */
final class MessageAdministration {

    private static final Pattern ID = Pattern.compile("(in|out|gap)-(\\d{1,18})");
    private static final Map<String, RowKind> KINDS =
            Map.of("in", MessageTable.INBOX, "out", MessageTable.OUTBOX, "gap", MessageTable.GAPS);

    private static final int MAX_CONTENT_BYTES = 16 << 10;
    private static final int MAX_CONTENT_CHARS = 2_000;

    private final MessagingContext context;
    private final Relay relay;
    private final InboxDispatcher dispatcher;

    MessageAdministration(MessagingContext context, Relay relay, InboxDispatcher dispatcher) {
        this.context = context;
        this.relay = relay;
        this.dispatcher = dispatcher;
    }

    /** Thread-safe, if nothing changes {@code table}. */
    static MessageStatus statusOf(MessageTable table, long nowMillis, List<Problem> problems) {
        long oldestMillis = Stream.of(MessageTable.OUTBOX, MessageTable.INBOX)
                .flatMap(kind -> table.all(kind).findFirst().stream())
                .mapToLong(row -> Message.ofBytes(row.value()).sentAtMillis())
                .reduce(nowMillis, Math::min);
        return new MessageStatus(
                table.count(MessageTable.OUTBOX),
                table.count(MessageTable.INBOX),
                table.count(MessageTable.PARKED),
                (int) gapsIn(table).count(),
                Duration.ofMillis(nowMillis - oldestMillis),
                table.lastSent() > 0,
                problems);
    }

    private static Stream<Row> gapsIn(MessageTable table) {
        return table.all(MessageTable.GAPS).filter(row -> row.value().length > 0);
    }

    MessageStatus status(MessageTable table, int limit) {
        Stream<Problem> gaps = gapsIn(table)
                .map(row -> new Problem(
                        "gap-" + MessageTable.numberOf(row), Kind.GAP, "", "", "", new String(row.value(), UTF_8)));
        Stream<Problem> parked = table.all(MessageTable.PARKED)
                .flatMap(row ->
                        describe(table, Kind.PARKED, MessageTable.numberOf(row), new String(row.value(), UTF_8)));
        Stream<Problem> retrying = dispatcher.failures().entrySet().stream()
                .filter(failure -> table.get(MessageTable.PARKED, failure.getKey()) == null)
                .flatMap(failure -> describe(table, Kind.RETRYING, failure.getKey(), failure.getValue()));
        Stream<Problem> undelivered = relay.failures(limit).entrySet().stream()
                .flatMap(failure -> describe(table, Kind.UNDELIVERED, failure.getKey(), failure.getValue()));
        return statusOf(
                table,
                context.nowMillis(),
                Stream.of(gaps, parked, retrying, undelivered)
                        .flatMap(kind -> kind.limit(limit))
                        .toList());
    }

    private Stream<Problem> describe(MessageTable table, Kind kind, long number, String error) {
        boolean isOutgoing = kind == Kind.UNDELIVERED;
        return Stream.ofNullable(table.get(isOutgoing ? MessageTable.OUTBOX : MessageTable.INBOX, number))
                .map(Message::ofBytes)
                .map(message -> new Problem(
                        (isOutgoing ? "out-" : "in-") + number,
                        kind,
                        message.sender().toString(),
                        message.receiver().toString(),
                        StoredValue.ofBytes(message.payload(), context.codec).className(context.codec),
                        error));
    }

    /** Serves a read, whose reply never enters the log. */
    static MessageCommand.Content contentOf(
            MessageTable table, MessageCommand.GetContent query, ActorSystem<?> system) {
        Optional<String> refusal = OperatorAccess.get(system).tokenRefusal(query.token());
        if (refusal.isPresent()) {
            return new MessageCommand.Content(new byte[0], refusal.get() + ".");
        }
        Matcher id = ID.matcher(query.id());
        byte[] row = id.matches() && !id.group(1).equals("gap")
                ? table.get(Objects.requireNonNull(KINDS.get(id.group(1))), Long.parseLong(id.group(2)))
                : null;
        byte[] payload = row == null ? new byte[0] : Message.ofBytes(row).payload();
        if (payload.length == 0) {
            return new MessageCommand.Content(payload, "The message has been delivered, stashed or discarded.");
        }
        KryoCodec codec = KryoCodec.get(system);
        String text;
        try {
            text = String.valueOf(StoredValue.ofBytes(payload, codec).value(codec));
        } catch (Throwable e) {
            text = "The leader cannot read the message: "
                    + ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(e));
        }
        return new MessageCommand.Content(
                payload.length > MAX_CONTENT_BYTES ? new byte[0] : payload,
                text.length() > MAX_CONTENT_CHARS ? text.substring(0, MAX_CONTENT_CHARS) + "..." : text);
    }

    /** Returns the number of messages or gaps that the request has changed. */
    int resolve(MessageTable table, MessageCommand.Resolve request) {
        if (request instanceof MessageCommand.ForgetPeer peer) {
            return forget(table, peer);
        } else if (request instanceof MessageCommand.Discard discard) {
            requireOperator(discard.token());
            return resolve(table, discard.id(), true);
        }
        MessageCommand.RetryOrDiscard plain = (MessageCommand.RetryOrDiscard) request;
        if (plain.discards()) {
            requireOperator("");
        }
        return resolve(table, plain.id(), plain.discards());
    }

    private int forget(MessageTable table, MessageCommand.ForgetPeer request) {
        List<Row> marks = Stream.of(MessageTable.ACCEPTED, MessageTable.ACKNOWLEDGED)
                .flatMap(kind -> table.named(kind, request.name()))
                .toList();
        Stream<Row> all = table.all(MessageTable.OUTBOX)
                .filter(row -> Message.ofBytes(row.value()).receiver().name().equals(request.name()));
        List<Row> waiting = request.forgets() ? context.settings.firstPageOf(all) : all.toList();
        if (request.forgets()) {
            requireOperator(request.token());
            marks.forEach(row -> table.set(row.key(), null));
            waiting.forEach(row -> table.remove(row.key()));
            relay.forget(request.name());
        }
        return marks.isEmpty() && waiting.isEmpty() ? MessageCommand.ForgetPeer.UNKNOWN : waiting.size();
    }

    private void requireOperator(String token) {
        OperatorAccess.get(context.machine.system()).tokenRefusal(token).ifPresent(reason -> {
            throw new ReplicationException.Rejected(reason + ".");
        });
    }

    private int resolve(MessageTable table, Optional<String> named, boolean discards) {
        if (named.isEmpty()) {
            return resolveInInbox(
                    table,
                    context.settings.firstPageOf(table.all(MessageTable.PARKED)).stream()
                            .map(MessageTable::numberOf)
                            .toList(),
                    discards);
        }
        Matcher id = ID.matcher(named.get());
        if (!id.matches()) {
            return 0;
        }
        long number = Long.parseLong(id.group(2));
        RowKey key = table.key(Objects.requireNonNull(KINDS.get(id.group(1))), number);
        byte[] row = table.get(key);
        if (row != null && key.kind().equals(MessageTable.INBOX)) {
            return resolveInInbox(table, List.of(number), discards);
        } else if (row == null || row.length == 0 || !discards) {
            return 0;
        } else if (key.kind().equals(MessageTable.GAPS)) {
            table.set(key, new byte[0]); // The row stays, or the next batch would report the gap again.
        } else {
            table.remove(key);
        }
        return 1;
    }

    private int resolveInInbox(MessageTable table, List<Long> numbers, boolean discards) {
        for (long number : numbers) {
            if (discards) {
                table.remove(table.key(MessageTable.INBOX, number));
            } else {
                table.set(table.key(MessageTable.PARKED, number), null);
            }
        }
        dispatcher.onResolved(new HashSet<>(numbers));
        return numbers.size();
    }
}
