package org.uitto;

import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.replicated.internal.ProxyInput.AskAround;

/**
 * Has the proxies of groups in which this system takes no part ask for the members, again and again: one that has nothing to send for a while
 * would else not hear that all members it knows have been replaced.
 */
final class MemberListRefresher {
    private enum Tick implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private MemberListRefresher() {}

    /**
     * The watch.
     *
     * @param proxies those of this moment; called by the watch's thread
     */
    static Behavior<Object> create(Supplier<Collection<ActorRef<Object>>> proxies, Duration interval) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.INSTANCE, interval);
            return Behaviors.receive(Object.class)
                    .onMessageEquals(Tick.INSTANCE, () -> {
                        proxies.get().forEach(proxy -> proxy.tell(AskAround.INSTANCE));
                        return Behaviors.same();
                    })
                    .build();
        });
    }
}
