package org.uitto.samples.redis;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.Raft;
import org.uitto.RoleChanged;
import org.uitto.log.NodeId;

/**
 * Serves all clients of one node, on the one thread that reads their connections, as Redis does: so what one does to another, with {@code
 * CLIENT KILL} or a published message, is simple, and what they want of the store goes there together. Other threads come in by {@link
 * #later}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A connection that is closed tells when it is.
final class RedisServer implements ConnectionAcceptor.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RedisServer.class);

    private final RedisSettings settings;
    private final InetSocketAddress address;
    private final ClusterView cluster;
    private final Store store;
    private final Router router;
    private final ConnectionAcceptor connections;
    private final ServerClock clock = new ServerClock();
    private final PendingRequests questions = new PendingRequests(this);
    private final CommandTable commands = CommandTable.ofKeyspace();
    private final ChannelCommands channels = new ChannelCommands();
    private final Map<Channel, Client> clients = new LinkedHashMap<>();
    private final Statistics statistics = new Statistics();

    RedisServer(ActorSystem<?> system, RedisSettings settings, InetSocketAddress address) {
        String node = Raft.get(system).node().map(NodeId::value).orElseThrow();
        this.settings = settings;
        this.address = address;
        this.cluster = settings.view(system.settings().config(), node, address);
        this.store = new Store(system, this, settings, node);
        this.connections = new ConnectionAcceptor(settings.tls());
        LocalCommands local = new LocalCommands(commands);
        this.router = new Router(this, local);
        ConnectionCommands.addTo(local, this, settings);
        TransactionCommands.addTo(local, this);
        channels.addTo(local);
        ServerCommands.addTo(local, this, clock, settings);
    }

    /** Starts this node's replicas; done when it listens. Requests wait until the store is {@linkplain Store#open open}. */
    CompletableFuture<?> start() {
        store.start(clock);
        return connections.listen(address, this);
    }

    /** Ends all connections, and listens no more. */
    void stop() {
        connections.close();
    }

    /** Has the server's thread do something, behind all that has come by now. */
    void later(Runnable task) {
        try {
            connections.thread().execute(task);
        } catch (RejectedExecutionException e) {
            // It has stopped: no client is left to care.
        }
    }

    /** The same after a time. */
    Future<?> after(Duration delay, Runnable task) {
        return connections.thread().schedule(() -> later(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A fault in what is done for one client is not to end what is done for all: it costs that client its connection. */
    void failed(Client client, RuntimeException failure) {
        LOG.error("The client at {} could not be served", client.address, failure);
        close(client);
    }

    @Override
    public void opened(Channel connection) {
        Client client = new Client(
                ++statistics.connections, connection, settings.maxRequestBytes(), System.currentTimeMillis());
        client.needsAuth = !settings.password().isEmpty();
        clients.put(connection, client);
        if (clients.size() > settings.maxClients()) {
            statistics.refusedConnections++;
            client.reply(new Reply.Error("ERR max number of clients reached"));
            client.isClosing = true;
            client.flush();
        }
    }

    @Override
    public void received(Channel connection, byte[] bytes) {
        Client client = clients.get(connection);
        if (client != null && !client.isClosing) {
            client.reader.add(bytes);
            read(client);
        }
    }

    /** Takes all commands that a client has sent, until one of them must be answered first. */
    private void read(Client client) {
        try {
            while (client.stalledOn == null && !client.isClosing && client.queuedBytes() <= settings.maxOutputBytes()) {
                List<Bytes> arguments = client.reader.next(client.needsAuth);
                if (arguments == null) {
                    break;
                }
                client.lastMillis = System.currentTimeMillis();
                statistics.count(client.lastMillis);
                router.take(client, arguments);
            }
            if (client.reader.pendingBytes() > settings.maxRequestBytes() * 4L) {
                close(client); // It goes on and on while it waits.
            }
        } catch (ProtocolError e) {
            client.reply(new Reply.Error(String.valueOf(e.getMessage())));
            client.isClosing = true;
        } catch (RuntimeException e) {
            failed(client, e);
        }
        client.flush();
        closeIfDeaf(client);
    }

    private void closeIfDeaf(Client client) {
        if (client.queuedBytes() > settings.maxOutputBytes()) {
            close(client);
        }
    }

    /** Sends what a client can be told, and reads on if it has waited for that. */
    void goOn(Client client) {
        if (client.stalledOn == null && client.reader.pendingBytes() > 0) {
            read(client);
        } else {
            client.flush();
        }
        closeIfDeaf(client);
    }

    /** Hands what was published to those who listen. */
    void deliver(List<PubSubBacklog.Message> messages) {
        Set<Client> receivers = new LinkedHashSet<>();
        messages.forEach(message -> receivers.addAll(channels.deliver(message)));
        receivers.forEach(this::goOn);
    }

    void onRoleChanged(RoleChanged changed) {
        for (int group = 0; group < store.slots().groups(); group++) {
            if (changed.group().value().equals(Slots.nameOf(group))) {
                cluster.of(group).lead(changed.term(), changed.leader().map(NodeId::value));
                questions.release();
            }
        }
    }

    @Override
    public void inputClosed(Channel connection) {
        Client client = clients.get(connection);
        if (client != null && questions.isBlocked(client)) {
            close(client);
        } else if (client != null) {
            client.isClosing = true;
            client.flush();
        }
    }

    @Override
    public void closed(Channel connection) {
        forget(clients.get(connection));
    }

    void close(Client client) {
        client.connection.close();
        forget(client);
    }

    private void forget(@Nullable Client client) {
        if (client != null && clients.remove(client.connection) != null) {
            client.isClosing = true;
            client.isClosed = true;
            channels.unsubscribeAll(client);
            if (client.stalledOn != null) {
                questions.giveUp(client.stalledOn);
            }
        }
    }

    CommandTable commands() {
        return commands;
    }

    Collection<Client> clients() {
        return clients.values();
    }

    ChannelCommands channels() {
        return channels;
    }

    PendingRequests questions() {
        return questions;
    }

    Router router() {
        return router;
    }

    ClusterView cluster() {
        return cluster;
    }

    Statistics statistics() {
        return statistics;
    }

    Store store() {
        return store;
    }
}
