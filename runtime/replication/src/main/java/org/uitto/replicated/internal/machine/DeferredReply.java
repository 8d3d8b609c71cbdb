package org.uitto.replicated.internal.machine;

import java.util.concurrent.CompletionStage;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * The reply to a read that another thread computes, so that it delays no other read.
 *
 * @param result the message or a {@link Rejection}. If it fails, the read goes to another replica
 * @param omitsFailures whether it leaves out failed entities. A follower that has some leaves such a read to the leader
 */
public record DeferredReply(CompletionStage<?> result, boolean omitsFailures) {
    /** Creates a reply that is complete, or else a rejection. */
    public DeferredReply(CompletionStage<?> result) {
        this(result, false);
    }
}
