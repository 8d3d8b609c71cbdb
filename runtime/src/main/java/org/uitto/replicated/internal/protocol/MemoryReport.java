package org.uitto.replicated.internal.protocol;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;

/**
 * A follower's notice to its leader that it has reached its memory limit, or is below it again.
 *
 * <p>Most groups run protocol version 1, so it cannot be a new message. It travels as a command batch for term 0, which has
 * no leader: Uitto 0.1 and 0.2 refuse such a batch without reading its contents.
 *
 * @param limit the limit of the node, in words; empty if the node is below it
 * @param isCritical whether its heap is nearly exhausted
 */
public record MemoryReport(String node, Optional<String> limit, boolean isCritical) {
    /** The start of the message of a rejection. Clients of Uitto 0.1 and 0.2 report it as any other rejection. */
    public static final String REJECTION_PREFIX = "Memory limit reached: ";

    private static final BatchHeader HEADER = new BatchHeader(0, 0, 1, 1, 1, false);

    /** Encodes this report. An earlier release sends its refusal to {@code ignoreRef}. */
    public CommandBatch toBatch(ActorRef<ProxyInput> ignoreRef) {
        return new CommandBatch(
                ignoreRef,
                HEADER,
                new SerializedCommands(1, ByteString.fromString(node + "\n" + limit.orElse("") + "\n" + isCritical)));
    }

    /** Returns whether {@code batch} is a report. */
    public static boolean isOne(CommandBatch batch) {
        return batch.header().term() == 0
                && batch.header().equals(HEADER)
                && batch.payload() instanceof SerializedCommands;
    }

    /** Decodes a batch that {@linkplain #isOne is a report}. */
    public static MemoryReport of(CommandBatch batch) {
        String[] parts = ((SerializedCommands) batch.payload())
                .bytes()
                .utf8String()
                .concat("\n\n")
                .split("\n", -1);
        return new MemoryReport(
                parts[0], Optional.of(parts[1]).filter(limit -> !limit.isEmpty()), Boolean.parseBoolean(parts[2]));
    }

    /** Returns the exception for a leader's rejection with {@code message}. */
    public static ReplicationException.Rejected rejection(String message) {
        return message.startsWith(REJECTION_PREFIX)
                ? new ReplicationException.MemoryLimitReached(message)
                : new ReplicationException.Rejected(message);
    }
}
