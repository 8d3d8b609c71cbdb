package org.uitto.loop;

import com.typesafe.config.Config;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.ChannelRegistration;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpConnection;
import org.apache.pekko.io.TcpMessage;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The mailbox of Pekko's TCP connection actors when they run on the event loop. It avoids two indirections:
 * <ul>
 * <li>The selector registration that each actor receives once is replaced by a {@link SameThreadChannelRegistration}.
 * <li>A stream sends {@code ResumeReading} after every chunk. The actor would attempt a read, usually find no data, and
 *     then enable read interest. This mailbox enables read interest directly.
 * </ul>
 */
@InternalApi
public final class ConnectionMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
    private final ActorSystem.Settings settings;

    /** Called by Pekko. */
    public ConnectionMailbox(ActorSystem.Settings settings, Config config) {
        this.settings = settings;
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return new Queue(EventLoopExecutor.loopOf(settings));
    }

    /** Returns the channel of a connection actor; empty for a listener. */
    static Optional<SelectableChannel> channelOf(ActorRef actor) {
        return actor instanceof ActorRefWithCell local
                        && local.underlying() instanceof ActorCell cell
                        && cell.actor() instanceof TcpConnection connection
                ? Optional.of(connection.channel())
                : Optional.empty();
    }

    /** The read state of a connection, inferred from the messages sent to it. */
    private enum ReadState {
        UNREGISTERED,
        SUSPENDED,
        READING
    }

    private static final class Queue extends UnboundedMailbox.MessageQueue {
        private final transient Optional<EventLoop> loop;
        private transient volatile @Nullable SameThreadChannelRegistration registration;
        private volatile ReadState readState = ReadState.UNREGISTERED;

        Queue(Optional<EventLoop> loop) {
            this.loop = loop;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            Object message = envelope.message();
            if (loop.isPresent() && message instanceof ChannelRegistration indirect) {
                SameThreadChannelRegistration direct =
                        new SameThreadChannelRegistration(indirect, loop.get(), () -> channelOf(receiver));
                registration = direct;
                loop.get().expectPolls(1); // The present poll has only registered this connection.
                super.enqueue(receiver, envelope.copy(direct, envelope.sender()));
            } else if (!message.equals(TcpMessage.resumeReading()) || !tryResumeDirectly()) {
                trackReadState(message);
                super.enqueue(receiver, envelope);
            }
        }

        /** Enables read interest directly if the connection is already reading, and returns whether it did. */
        private boolean tryResumeDirectly() {
            SameThreadChannelRegistration direct = registration;
            return readState == ReadState.READING && direct != null && direct.tryEnableDirectly(SelectionKey.OP_READ);
        }

        private void trackReadState(Object message) {
            if (message instanceof Tcp.Register || message.equals(TcpMessage.suspendReading())) {
                readState = ReadState.SUSPENDED;
            } else if (message.equals(TcpMessage.resumeReading()) && readState == ReadState.SUSPENDED) {
                readState = ReadState.READING;
            }
        }
    }
}
