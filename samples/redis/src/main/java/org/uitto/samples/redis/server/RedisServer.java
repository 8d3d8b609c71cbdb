package org.uitto.samples.redis.server;

import com.google.common.collect.Lists;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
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
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.ProtocolError;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.scripting.RunningScripts;
import org.uitto.samples.redis.scripting.ScriptCommands;
import org.uitto.samples.redis.types.PubSubBacklog;

/**
 * Serves all clients of one node on a single thread, as Redis does. This keeps interactions between clients, such as
 * {@code CLIENT KILL} and pub/sub, simple, and lets their requests be batched. Other threads submit work with
 * {@link #execute}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A closed connection is reported by a callback.
final class RedisServer implements ConnectionAcceptor.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RedisServer.class);

    /** How long a client may leave more than the output limit unread without reading any of it. */
    private static final Duration OUTPUT_STALL_TIMEOUT = Duration.ofSeconds(10);

    private static final int MESSAGES_PER_FLUSH = 256;

    private final RedisSettings settings;
    private final InetSocketAddress address;
    private final ClusterView cluster;
    private final KeyspaceReplicaRefs store;
    private final Router router;
    private final ConnectionAcceptor connections;
    private final ServerClock clock = new ServerClock();
    private final PendingRequests requests = new PendingRequests(this);
    private final CommandTable commands = CommandTable.ofKeyspace();
    private final ChannelCommands channels;
    private final SubscriptionReporter reporter;
    private final Map<Channel, Client> clients = new LinkedHashMap<>();
    private final Statistics statistics = new Statistics();
    private final RunningScripts runningScripts = new RunningScripts();
    private final BusyScriptGuard busy = new BusyScriptGuard(runningScripts);
    private final SentinelCommands sentinel;
    private boolean isInterpreterLoaded;

    /** The clients that may not have authenticated yet, oldest first. */
    private final Set<Client> unverified = new LinkedHashSet<>();

    RedisServer(ActorSystem<?> system, RedisSettings settings, InetSocketAddress address) {
        String node = Raft.get(system).node().map(NodeId::value).orElseThrow();
        this.settings = settings;
        this.address = address;
        this.reporter = new SubscriptionReporter(this, node);
        this.channels = new ChannelCommands(reporter);
        this.cluster = settings.view(system.settings().config(), node, address);
        this.store = new KeyspaceReplicaRefs(system, this, settings, node);
        this.connections = new ConnectionAcceptor(settings.tls(), settings.keepaliveSeconds());
        ScriptCommands.addTo(commands, new GroupScriptHost(this, settings, 0)); // Only for their definitions.
        LocalCommands local = new LocalCommands(commands);
        this.router = new Router(this, local);
        ConnectionCommands.addTo(local, this, settings);
        TransactionCommands.addTo(local, this);
        channels.addTo(local);
        busy.addTo(local);
        this.sentinel = new SentinelCommands(this, settings);
        sentinel.addTo(local);
        ServerCommands.addTo(local, this, clock, settings);
    }

    /**
     * Starts this node's replicas, and completes when the server is listening. Requests wait until the store is
     * {@linkplain KeyspaceReplicaRefs#open open}.
     */
    CompletableFuture<?> start() {
        store.start(clock);
        return connections.listen(address, this);
    }

    /** Closes all connections and stops listening. */
    void stop() {
        connections.close();
    }

    /** Runs a task on the server's thread, after the input that has already arrived. */
    void execute(Runnable task) {
        try {
            connections.thread().execute(task);
        } catch (RejectedExecutionException _) {
            // The server has stopped, so no client is affected.
        }
    }

    /** Runs a task on the server's thread after a delay. */
    Future<?> schedule(Duration delay, Runnable task) {
        return connections.thread().schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Handles an unexpected failure by closing only the affected client's connection. */
    void onClientFailure(Client client, RuntimeException failure) {
        LOG.error("Failed to serve the client at {}; closing its connection", client.address, failure);
        close(client);
    }

    @Override
    public void opened(Channel connection) {
        Client client = new Client(
                ++statistics.connections,
                connection,
                settings.maxRequestBytes(),
                System.currentTimeMillis(),
                this::resume);
        client.needsAuth = !settings.password().isEmpty();
        clients.put(connection, client);
        if (clients.size() <= settings.maxClients() || evictUnauthenticated()) {
            unverified.add(client);
        } else {
            statistics.refusedConnections++;
            client.closeWith(new Reply.Error("ERR max number of clients reached"));
            flush(client);
        }
    }

    /** Closes the oldest connection that has not authenticated, so that such connections cannot lock clients out. */
    private boolean evictUnauthenticated() {
        for (Iterator<Client> oldest = unverified.iterator(); oldest.hasNext(); ) {
            Client client = oldest.next();
            oldest.remove();
            if (client.needsAuth || ConnectionAcceptor.isInHandshake(client.connection)) {
                statistics.refusedConnections++;
                close(client);
                return true;
            }
        }
        return false;
    }

    @Override
    public void received(Channel connection, byte[] bytes) {
        Client client = clients.get(connection);
        if (client != null && !client.isClosing) {
            client.reader.add(bytes);
            read(client);
        }
    }

    /** Processes a client's buffered commands until one must complete before the next. */
    private void read(Client client) {
        try {
            while (client.stalledOn == null && !client.isClosing && !isOutputFull(client)) {
                List<Bytes> arguments = nextCommand(client);
                if (arguments == null) {
                    client.isClosing = client.isInputClosed;
                    break;
                }
                client.lastMillis = System.currentTimeMillis();
                statistics.count(client.lastMillis);
                router.route(client, arguments);
            }
            if (client.reader.pendingBytes() > settings.maxRequestBytes() + 16L * 1024 * 1024) {
                close(client); // The client keeps sending while it is blocked.
            }
        } catch (ProtocolError e) {
            client.closeWith(new Reply.Error(String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            onClientFailure(client, e);
        }
        flush(client);
    }

    private static @Nullable List<Bytes> nextCommand(Client client) throws ProtocolError {
        while (true) {
            try {
                return client.reader.next(client.needsAuth);
            } catch (RedisError tooLarge) {
                Router.abortTransaction(client);
                client.reply(tooLarge.reply());
            }
        }
    }

    private boolean isOutputFull(Client client) {
        return client.output.bytes() > settings.maxOutputBytes();
    }

    private void flush(Client client) {
        client.flush(requests.isBlocked(client));
        if (client.isInputClosed && requests.isBlocked(client)) {
            close(client); // It may be gone, and must not take an element that another client waits for.
        } else if (client.output.exceeds(settings.maxOutputBytes())) {
            closeForUnreadOutput(client);
        } else if (isOutputFull(client)) {
            watchOutput(client);
        }
    }

    /** Closes the connection unless the client reads some of its replies in time. Its further commands wait meanwhile. */
    private void watchOutput(Client client) {
        if (client.isOutputWatched) {
            return;
        }
        client.isOutputWatched = true;
        long written = client.writtenChunks();
        schedule(OUTPUT_STALL_TIMEOUT, () -> {
            client.isOutputWatched = false;
            if (isOutputFull(client) && client.writtenChunks() == written) {
                closeForUnreadOutput(client);
            } else {
                flush(client);
            }
        });
    }

    private void closeForUnreadOutput(Client client) {
        LOG.warn(
                "Closing the connection of the client at {}: it has {} bytes of unread replies, and the limit is {}"
                        + " (uitto-redis.max-output-bytes, at most a third of the heap)",
                client.address,
                client.output.bytes(),
                settings.maxOutputBytes());
        close(client);
    }

    /** Flushes a client's replies, and resumes reading if it was stalled. */
    void resume(Client client) {
        if (isOutputFull(client)) {
            client.flush(requests.isBlocked(client));
        }
        if (client.stalledOn == null && (client.reader.pendingBytes() > 0 || client.isInputClosed)) {
            read(client);
        } else {
            flush(client);
        }
    }

    /** Delivers published messages to their subscribers. */
    void deliver(List<PubSubBacklog.Message> messages) {
        Set<Client> receivers = new LinkedHashSet<>();
        for (List<PubSubBacklog.Message> part : Lists.partition(messages, MESSAGES_PER_FLUSH)) {
            part.forEach(message -> channels.deliver(message, receivers));
            receivers.forEach(this::flush);
        }
        receivers.forEach(this::resume);
    }

    /** Disconnects the subscribers, which is how a Redis client learns that it has missed messages. */
    void closeSubscribers() {
        for (Client client : List.copyOf(clients.values())) {
            if (client.subscriptions() > 0) {
                LOG.warn("Disconnecting the subscriber at {}: this node lagged and missed messages", client.address);
                close(client);
            }
        }
    }

    void onRoleChanged(RoleChanged changed) {
        for (int group = 0; group < store.slots().groups(); group++) {
            if (changed.group().value().equals(Slots.nameOf(group))) {
                GroupLeaderTracker leadership = cluster.of(group);
                leadership.onLeader(changed.term(), changed.leader().map(NodeId::value));
                requests.redirectDisplaced();
                if (leadership.isKnown()) {
                    store.waiters(group).retryAll();
                    sentinel.onLeader();
                    reporter.reportAll();
                }
            }
        }
    }

    @Override
    public void inputClosed(Channel connection) {
        Client client = clients.get(connection);
        if (client != null) {
            client.isInputClosed = true;
            resume(client);
        }
    }

    @Override
    public void closed(Channel connection) {
        removeClient(clients.get(connection));
    }

    void close(Client client) {
        client.connection.close();
        removeClient(client);
    }

    private void removeClient(@Nullable Client client) {
        if (client != null && clients.remove(client.connection) != null) {
            client.isClosing = true;
            client.isClosed = true;
            client.output.clear();
            unverified.remove(client);
            channels.unsubscribeAll(client);
            if (client.stalledOn != null) {
                requests.cancel(client.stalledOn);
            }
        }
    }

    ConnectionAcceptor connections() {
        return connections;
    }

    /**
     * Loads the Lua interpreter at the first sign that scripts are in use. On the replica's thread, that would count toward a script's
     * time limit, and could delay the heartbeats.
     */
    void loadInterpreter() {
        if (!isInterpreterLoaded) {
            isInterpreterLoaded = true;
            ScriptCommands.warmUp(new GroupScriptHost(this, settings, 0));
        }
    }

    BusyScriptGuard busy() {
        return busy;
    }

    RunningScripts runningScripts() {
        return runningScripts;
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

    PendingRequests requests() {
        return requests;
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

    KeyspaceReplicaRefs store() {
        return store;
    }

    ServerClock clock() {
        return clock;
    }

    SubscriptionReporter reporter() {
        return reporter;
    }
}
