package org.uitto.replicated.internal.proxy;

import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;

/** Tells whoever awaits a reply that a message for a proxy was never sent to one. */
public final class SendFailure {
    private SendFailure() {}

    /**
     * Fails whatever waits for it.
     *
     * @param message a command, or a run of them from a stream
     */
    public static void failed(Object message, ReplicationException reason) {
        if (message instanceof StreamedCommands run) {
            ReplyHandler.Stream stream = new ReplyHandler.Stream(run.stream(), gathering -> {});
            for (int i = 0; i < run.commands().size(); i++) {
                stream.command(run.firstTicket() + i).failed(reason);
            }
            stream.flush();
        } else {
            ReplyHandler.of(message).failed(reason);
        }
    }
}
