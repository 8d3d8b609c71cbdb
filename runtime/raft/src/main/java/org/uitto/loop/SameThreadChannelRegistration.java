package org.uitto.loop;

import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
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
    private final Supplier<Optional<SelectableChannel>> channel;
    private Optional<SelectionKey> key = Optional.empty();

    /** Pekko applies such a change later. A direct change could overtake it, and the connection would then never read again. */
    private volatile boolean hasDisabledIndirectly;

    /**
     * Wraps Pekko's registration.
     *
     * @param channel supplies the registered channel; while it is unknown, Pekko's registration is used
     */
    SameThreadChannelRegistration(
            ChannelRegistration indirect, EventLoop loop, Supplier<Optional<SelectableChannel>> channel) {
        this.indirect = indirect;
        this.loop = loop;
        this.channel = channel;
    }

    @Override
    public void enableInterest(int operations) {
        if (!tryEnableDirectly(operations)) {
            indirect.enableInterest(operations);
            loop.expectPolls(1);
        }
    }

    @Override
    public void disableInterest(int operations) {
        if (!tryChange(interest -> interest & ~operations)) {
            hasDisabledIndirectly = true;
            indirect.disableInterest(operations);
            loop.expectPolls(1);
        }
    }

    @Override
    public void cancelAndClose(Function0<BoxedUnit> andThen) {
        indirect.cancelAndClose(andThen);
        loop.expectPolls(2); // The callback is a poll of its own.
    }

    /** Enables the operations and returns true if called on the event loop; otherwise returns false. */
    boolean tryEnableDirectly(int operations) {
        return tryChange(interest -> interest | operations);
    }

    private boolean tryChange(IntUnaryOperator interest) {
        Optional<Selector> selector = loop.selectorIfOnLoop();
        if (selector.isEmpty() || hasDisabledIndirectly) {
            return false;
        } else if (key.isEmpty()) {
            key = channel.get().map(known -> known.keyFor(selector.get()));
        }
        try {
            key.ifPresent(known -> known.interestOps(interest.applyAsInt(known.interestOps())));
        } catch (CancelledKeyException _) {
            return true; // The channel is closed, so there is nothing to change.
        }
        return key.isPresent();
    }
}
