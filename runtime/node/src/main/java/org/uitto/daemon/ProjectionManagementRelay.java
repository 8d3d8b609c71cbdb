package org.uitto.daemon;

import java.time.Duration;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.uitto.lease.LeaseSet;
import scala.Product;

/**
 * Carries the requests of Pekko's {@code ProjectionManagement} to the nodes that run daemon processes. Pekko publishes them to
 * one topic per projection name, and without Pekko Cluster a topic is local. A projection ignores the requests for other ids and replies directly, and the
 * caller retries a lost request.
 */
final class ProjectionManagementRelay extends AbstractActorWithTimers {
    private static final String NAME = "uitto-projection-management";
    private static final String TOPICS = "/system/projection-*";
    private static final String ASK_TIMEOUT = "pekko.projection.management.ask-timeout";

    /** Matched by name, because Pekko Projections is optional. */
    private static final String REQUEST_PREFIX = "org.apache.pekko.projection.ProjectionBehavior$Internal$";

    /** Pekko does not announce a new topic, so the relay looks for topics at this interval. */
    private static final Duration SUBSCRIBE_INTERVAL = Duration.ofSeconds(1);

    private static final String SUBSCRIBE = "subscribe";

    private final ActorSystem<?> system = Adapter.toTyped(getContext().getSystem());

    /** Starts the relay if {@code system} has Pekko Projections, and no Pekko Cluster to connect the topics. */
    static void startIfNeeded(ActorSystem<?> system) {
        if (system.settings().config().hasPath(ASK_TIMEOUT)
                && !system.settings().classicSettings().HasCluster()) {
            ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
            ActorRef relay = classic.systemActorOf(
                    Props.create(ProjectionManagementRelay.class, ProjectionManagementRelay::new), NAME);
            // The first request creates its topic, which drops it for lack of subscribers.
            classic.getEventStream().subscribe(relay, DeadLetter.class);
        }
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(SUBSCRIBE, SUBSCRIBE, SUBSCRIBE_INTERVAL);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(SUBSCRIBE, _ -> tellTopics(Topic.subscribe(Adapter.toTyped(getSelf()))))
                .match(
                        ActorIdentity.class,
                        found -> found.getActorRef()
                                .ifPresent(topic -> topic.tell(found.correlationId(), ActorRef.noSender())))
                .match(DeadLetter.class, letter -> {
                    if (letter.message() instanceof Dropped dropped) {
                        forwardIfOwn(dropped.message());
                    }
                })
                .matchAny(message -> {
                    if (getSender().path().address().hasLocalScope()) {
                        forwardIfOwn(message);
                    } else if (isRequest(message)) {
                        tellTopics(Topic.publish(message));
                    }
                })
                .build();
    }

    /** Identifies the topics first, because any other message would be a dead letter while there is none. */
    private void tellTopics(Topic.Command<Object> command) {
        getContext().actorSelection(TOPICS).tell(new Identify(command), getSelf());
    }

    private static boolean isRequest(Object message) {
        return message instanceof Product && message.getClass().getName().startsWith(REQUEST_PREFIX);
    }

    /** A topic also returns the requests of other nodes to this subscriber; their reply-to references are remote. */
    private void forwardIfOwn(Object message) {
        if (!isRequest(message)
                || !((Product) message).productIterator().exists(ProjectionManagementRelay::isLocalRef)) {
            return;
        }
        ActorRef self = getSelf();
        LeaseSet.otherHolders(
                        system,
                        ShardedDaemonProcess.LEASE_PREFIX,
                        system.settings().config().getDuration(ASK_TIMEOUT))
                .whenComplete((addresses, failure) -> {
                    if (failure == null) {
                        addresses.forEach(address -> system.classicSystem()
                                .actorSelection(address + "/system/" + NAME)
                                .tell(message, self));
                    } else {
                        system.log()
                                .warn(
                                        "Cannot pass a request of ProjectionManagement to other nodes: {}. A majority of uitto.members must be reachable and run Uitto 0.4 or later.",
                                        failure.toString());
                    }
                });
    }

    private static boolean isLocalRef(Object field) {
        return field instanceof org.apache.pekko.actor.typed.ActorRef<?> ref
                && ref.path().address().hasLocalScope();
    }
}
