package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.MessageRoom;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.internal.release.ClassFacts;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.BufferTrimmer;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.idempotency.KeyRows;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;

/** Serializes the log entry of one command at a time, and the schemas that its events need in one term. Not thread-safe. */
final class CommandEntryWriter {
    /** The size by which the rows of an idempotency key may exceed the limit of a reply. */
    private static final int EXTRA_KEY_BYTES = 8 << 20;

    private final ValueCodec codec;
    private final EventAndReplySizeLimits limits;

    private final int maxEntryBytes;
    private final Output entry = new Output(256, -1);

    /** The schemas that are already logged in this term; see {@code PerTermEventSchemas}. */
    private ClassShapes loggedSchemas = ClassShapes.NONE;

    /** The schemas of the written entry, if some are not logged yet. */
    private ClassShapes newSchemas = ClassShapes.NONE;

    private final ClassFacts facts;
    private List<String> loggedFacts = List.of();
    private int keyBytes;

    CommandEntryWriter(ValueCodec codec, EventAndReplySizeLimits limits) {
        this.codec = codec;
        this.limits = limits;
        this.facts = KryoCodec.get(codec.system()).versions().facts();
        this.maxEntryBytes = KryoCodec.get(codec.system()).limits().maxMessageBytes() - MessageRoom.HEADER_BYTES;
    }

    /** Writes an entry, which replaces one that was not {@linkplain #propose proposed}, and returns its header. */
    CommandEntry write(CommandOrigin origin, long timeMillis, List<?> events, Optional<byte[]> reply)
            throws CodecException {
        CommandEntry written = writeEntry(origin, timeMillis, events, reply);
        ClassShapes schemas = codec.takeSchemas();
        if (!codec.mayStore(schemas)) {
            requireStorable(events); // The schemas may include those of other events.
        }
        newSchemas = events.isEmpty() || loggedSchemas.holds(schemas) ? ClassShapes.NONE : schemas;
        return newSchemas.isEmpty() || reply.isEmpty()
                ? written
                : writeEntry(origin, timeMillis, events, Optional.of(codec.withSchemas(reply.get(), schemas)));
    }

    private void requireStorable(List<?> events) throws CodecException {
        try {
            for (Object event : events) {
                codec.requireStorable(KryoCodec.get(codec.system()).rest(event).shapes());
            }
        } catch (KryoSerializationException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    private CommandEntry writeEntry(CommandOrigin origin, long timeMillis, List<?> events, Optional<byte[]> reply)
            throws CodecException {
        BufferTrimmer.reset(entry);
        boolean isReplyLarge = reply.filter(SessionReplyCache::isLarge).isPresent();
        CommandEntry command = CommandEntry.of(origin, timeMillis, reply, isReplyLarge);
        command.write(entry);
        SizeLimit limit = limits.events();
        keyBytes = 0;
        for (Object event : events) {
            if (lengthBytes() > limit.maxBytes()) {
                break; // The entry is rejected anyway.
            } else if (KeyRows.areChangedBy(InPart.unwrap(event))) {
                int start = entry.position();
                codec.append(event, entry, keyLimit(limit));
                keyBytes += entry.position() - start;
            } else {
                codec.append(event, entry, limit);
            }
        }
        return command;
    }

    /** The rows of a key hold a reply, and the links to a transaction's result. The entry must still fit into a message. */
    private SizeLimit keyLimit(SizeLimit ofReply) {
        long wantedBytes = (long) ofReply.maxBytes() + EXTRA_KEY_BYTES;
        int freeBytes = maxEntryBytes - entry.position();
        return wantedBytes <= freeBytes
                ? new SizeLimit((int) wantedBytes, ofReply.setting())
                : new SizeLimit(Math.max(1, freeBytes), MessageRoom.MESSAGE_SIZE);
    }

    /** Returns the size of the written entry, without the rows of idempotency keys, which do not count towards the limit. */
    int lengthBytes() {
        return entry.position() - keyBytes;
    }

    /** Adds the written entry, whose header is {@code written}, to {@code proposals}, and returns its size. */
    int propose(CommandEntry written, Payloads.Builder proposals) {
        proposeFacts(proposals);
        if (!newSchemas.isEmpty()) {
            loggedSchemas = loggedSchemas.and(newSchemas);
            if (written.reply().isEmpty()) {
                proposals.add(
                        EntryKind.NO_OP,
                        EntryMetadata.NONE
                                .with(EntryMetadata.CLASS_SCHEMAS, newSchemas.toBytes())
                                .toBytes());
            }
        }
        int lengthBytes = entry.position();
        proposals.add(EntryKind.EVENTS, entry.getBuffer(), 0, lengthBytes);
        BufferTrimmer.reset(entry);
        return lengthBytes;
    }

    /** Logs the facts that the group lacks. One that exceeds the size of an event is kept only by snapshots. */
    @SuppressWarnings("ReferenceEquality") // The list is identical until the facts change.
    private void proposeFacts(Payloads.Builder proposals) {
        List<String> all = facts.all();
        if (all == loggedFacts) {
            return;
        }
        Set<String> logged = Set.copyOf(loggedFacts);
        for (String fact : all) {
            if (ClassFacts.isLogged(fact) && !logged.contains(fact) && !codec.hasStored(fact)) {
                byte[] body = EntryMetadata.NONE
                        .with(EntryMetadata.CLASS_VERSIONS, ClassVersions.toBytes(List.of(fact)))
                        .toBytes();
                if (body.length <= limits.events().maxBytes()) {
                    proposals.add(EntryKind.NO_OP, body);
                }
            }
        }
        loggedFacts = all;
    }
}
