package org.uitto.loop;

import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.apache.pekko.io.ChannelRegistration;
import scala.Function0;
import scala.runtime.BoxedUnit;

/**
 * Changes a connection's interest set directly. Pekko submits a task to the selector thread and wakes it, which is
 * unnecessary when the caller already runs on that thread.
 */
final class SameThreadChannelRegistration implements ChannelRegistration {
    private final ChannelRegistration indirect;
    private final EventLoop loop;
    private final Object connection;
    private Optional<SelectionKey> key = Optional.empty();

    /**
     * Wraps Pekko's registration.
     *
     * @param connection the attachment of the connection's selection key
     */
    SameThreadChannelRegistration(ChannelRegistration indirect, EventLoop loop, Object connection) {
        this.indirect = indirect;
        this.loop = loop;
        this.connection = connection;
    }

    @Override
    public void enableInterest(int operations) {
        if (!tryEnableDirectly(operations)) {
            indirect.enableInterest(operations);
        }
    }

    @Override
    public void disableInterest(int operations) {
        if (!tryChange(interest -> interest & ~operations)) {
            indirect.disableInterest(operations);
        }
    }

    @Override
    public void cancelAndClose(Function0<BoxedUnit> andThen) {
        indirect.cancelAndClose(andThen);
    }

    /** Enables the operations and returns true if called on the event loop; otherwise returns false. */
    boolean tryEnableDirectly(int operations) {
        return tryChange(interest -> interest | operations);
    }

    private boolean tryChange(IntUnaryOperator interest) {
        Optional<Selector> selector = loop.selectorIfOnLoop();
        if (selector.isEmpty()) {
            return false;
        } else if (key.isEmpty()) {
            key = selector.get().keys().stream()
                    .filter(one -> connection.equals(one.attachment()))
                    .findAny();
        }
        try {
            key.ifPresent(known -> known.interestOps(interest.applyAsInt(known.interestOps())));
        } catch (CancelledKeyException e) {
            return true; // The channel is closed, so there is nothing to change.
        }
        return key.isPresent();
    }
}
