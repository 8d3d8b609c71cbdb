package org.uitto.testkit.internal.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.log.NodeId;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.NodeHub;
import org.uitto.node.internal.Remoting;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Carries all messages of one process over the simulated network. A node's host name is its id. Messages are not serialized, but the
 * references among their components arrive as remote ones, so that replies cross the network too.
 *
 * <p>Only Raft messages are duplicated, and the operator's links have no faults.
 */
final class SimulatedRemoting implements Remoting {
    private final SimulatedCluster cluster;
    private final SimulatedProcess process;
    private final Map<String, RemoteRef> byPath = new HashMap<>();

    SimulatedRemoting(SimulatedCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
    }

    @Override
    public ActorSelection select(String path) {
        return ActorSelection.apply(at(path), scala.collection.immutable.Vector$.MODULE$.<String>empty());
    }

    @Override
    public <T> ActorRef<T> resolve(String path) {
        return Adapter.toTyped(at(path).heldBy(process));
    }

    /** A deserialized reference is local, so this one finds out which node uses it. */
    @Override
    public <T> ActorRef<T> export(ActorRef<T> actor) {
        ActorPath path = provider().tempPath();
        var exported = new EmptyLocalActorRef(
                provider(), path, Adapter.toClassic(process.system()).eventStream()) {
            @Override
            public void $bang(Object message, org.apache.pekko.actor.ActorRef sender) {
                SimulatedProcess from = cluster.world()
                        .runningNode()
                        .flatMap(cluster::processOf)
                        .orElse(process);
                new RemoteRef(path, from, process.id(), _ -> Optional.of(Adapter.toClassic(actor)))
                        .tell(message, sender);
            }
        };
        provider().registerTempActor(exported, path);
        return Adapter.toTyped(exported);
    }

    @Override
    public boolean isLocal(ActorRef<?> actor) {
        return !(Adapter.toClassic(actor) instanceof RemoteRef);
    }

    @Override
    public Stream<String> addressesOf(String host) {
        return Stream.of(host);
    }

    private RemoteRef at(String path) {
        return byPath.computeIfAbsent(path, _ -> {
            // The parts of pekko://SYSTEM@HOST:PORT/system/NAME/...
            String host = path.substring(path.indexOf('@') + 1, path.lastIndexOf(':'));
            List<String> names = Stream.of(path.split("/", -1)).skip(4).toList();
            ActorPath unique = provider().rootPath().child(host).descendant(names);
            return new RemoteRef(unique, process, new NodeId(host), receiver -> receiver.find(names));
        });
    }

    private ActorRefProvider provider() {
        return ((ExtendedActorSystem) Adapter.toClassic(process.system())).provider();
    }

    /** The reference of one process to an actor on the node {@code to}. */
    private final class RemoteRef extends EmptyLocalActorRef {
        private final SimulatedProcess from;
        private final NodeId to;
        private final Function<SimulatedProcess, Optional<org.apache.pekko.actor.ActorRef>> target;

        /** @param target finds the actor in the process that runs on that node when a message arrives */
        RemoteRef(
                ActorPath path,
                SimulatedProcess from,
                NodeId to,
                Function<SimulatedProcess, Optional<org.apache.pekko.actor.ActorRef>> target) {
            super(
                    SimulatedRemoting.this.provider(),
                    path,
                    Adapter.toClassic(from.system()).eventStream());
            this.from = from;
            this.to = to;
            this.target = target;
        }

        org.apache.pekko.actor.ActorRef heldBy(SimulatedProcess holder) {
            return holder.id().equals(to)
                    ? target.apply(holder).orElseGet(provider()::deadLetters)
                    : new RemoteRef(path(), holder, to, target);
        }

        @Override
        public void $bang(Object message, org.apache.pekko.actor.ActorRef sender) {
            if (!from.isAlive()) {
                return;
            } else if (from.id().equals(to)) {
                deliver(from, message);
                return;
            }
            // Artery delivers at most once. Raft must not rely on that.
            boolean mayRepeat = message instanceof PeerEnvelope
                    || message instanceof NodeHub.Message
                    || message instanceof SnapshotTransfer;
            AtomicBoolean hasArrived = new AtomicBoolean();
            cluster.send(from.id(), to, message, receiver -> {
                if (mayRepeat || !hasArrived.getAndSet(true)) {
                    deliver(
                            receiver,
                            ActorRefRewriter.rewrite(message, ref -> transfer(Adapter.toClassic(ref), receiver)));
                }
            });
        }

        private ActorRef<?> transfer(org.apache.pekko.actor.ActorRef ref, SimulatedProcess receiver) {
            return Adapter.toTyped(
                    ref instanceof RemoteRef remote
                            ? remote.heldBy(receiver)
                            : new RemoteRef(
                                    ref.path(),
                                    receiver,
                                    from.id(),
                                    _ -> from.isAlive() ? Optional.of(ref) : Optional.empty()));
        }

        private void deliver(SimulatedProcess receiver, Object message) {
            target.apply(receiver).ifPresent(actor -> {
                if (actor instanceof LocalActorRef) {
                    actor.tell(message, noSender());
                } else {
                    // An ask has no mailbox, and its callbacks must belong to the node that asked.
                    cluster.world().node(receiver.id()).execute(() -> actor.tell(message, noSender()));
                }
            });
        }
    }
}
