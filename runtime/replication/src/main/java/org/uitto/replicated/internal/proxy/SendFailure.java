package org.uitto.replicated.internal.proxy;

import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;

/** Fails a message that could not be passed to a proxy. */
public final class SendFailure {
    private SendFailure() {}

    /**
     * Notifies the callers that wait for a reply to {@code message}.
     *
     * @param message a command, or a batch of commands from a stream
     */
    public static void failed(Object message, ReplicationException reason, UndeliveredCommands.Reporter undelivered) {
        if (message instanceof StreamedCommands run) {
            ReplyHandler.Stream stream = new ReplyHandler.Stream(run.stream(), _ -> {});
            for (int i = 0; i < run.commands().size(); i++) {
                stream.command(run.firstTicket() + i).failed(reason);
            }
            stream.flush();
        } else {
            ReplyHandler.of(message, undelivered).failed(reason);
        }
    }
}
