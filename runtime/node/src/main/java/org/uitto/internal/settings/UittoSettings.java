package org.uitto.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Contact;
import org.uitto.node.Members;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.role.internal.RaftSettings;
import org.uitto.settings.NodeConfig;

/**
 * The validated {@code uitto} block of an actor system's configuration.
 *
 * @param node this node's id; empty on a system that hosts no replica
 * @param self this node's address; empty on a system that hosts no replica
 * @param members the nodes that host replicas; empty on a system that knows only contact points
 * @param contactPoints the addresses at which a client or a joining node looks for the leader
 * @param expectedVoters the number of voters below which a group is reported; empty for {@code auto}
 * @param bootstrapDelay how long after its start a node looks for existing groups before it bootstraps one
 * @param initialVersion the highest protocol version that a new group starts with
 * @param memberRefreshInterval how often a system that hosts no replica refreshes the member list
 * @param comparisonInterval the interval between comparisons of the replicas' states in a busy group; zero for never
 * @param events the retention of committed events
 */
public record UittoSettings(
        Optional<NodeId> node,
        Optional<Contact> self,
        Members members,
        List<Contact> contactPoints,
        OptionalInt expectedVoters,
        RaftSettings raft,
        boolean detectsCrashes,
        Duration bootstrapDelay,
        int initialVersion,
        String raftDispatcher,
        ReplicaSettings replica,
        String replicaDispatcher,
        ProxySettings proxy,
        Duration memberRefreshInterval,
        LeaderSettings leaders,
        Duration comparisonInterval,
        EventSettings events,
        RepairSettings repair) {
    private static final String EXPECTED_VOTERS = "uitto.expected-voters";
    private static final String ADDRESS = "uitto.address";
    private static final String PROVIDER = "pekko.actor.provider";
    private static final String TRANSPORT = "pekko.remote.artery.transport";
    private static final Duration MIN_RETENTION = Duration.ofMinutes(1);

    /** Heartbeats and their replies may be delayed by half of this, to be batched with those of other groups. */
    private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(10);

    private static final long MAX_ARRAY_BYTES = 1 << 30;

    /** Reads the settings of {@code system}. */
    public static UittoSettings of(ActorSystem<?> system) {
        return of(system.settings().config(), system.name());
    }

    /**
     * Reads the settings from {@code config}.
     *
     * @throws SettingException if they are invalid
     */
    static UittoSettings of(Config config, String systemName) {
        String membersSystem = config.getString("uitto.system-name");
        Map<NodeId, Contact> contacts = contacts(config);
        requireComplete(config);
        Optional<NodeId> node = node(config, contacts);
        if (!config.getString(ADDRESS).isEmpty()) {
            checkAddress(config, contact(config, ADDRESS, config.getString(ADDRESS)), ADDRESS);
        }
        if (node.isPresent() && !membersSystem.isEmpty() && !membersSystem.equals(systemName)) {
            throw SettingException.at(
                    config,
                    "uitto.system-name",
                    "this node is a member, but its actor system is named \"" + systemName + "\", not \""
                            + membersSystem
                            + "\", so it would be unreachable. Give the actor systems of all members the same name, and set that name"
                            + " here.");
        }
        MessageSizes.requireValidChunkedSize(config, bytes(config, LargeMessages.MAX_BYTES));
        return new UittoSettings(
                node,
                node.map(id -> Optional.ofNullable(contacts.get(id)).orElseGet(() -> ownContact(config))),
                new Members(membersSystem.isEmpty() ? systemName : membersSystem, contacts),
                contactPoints(config),
                config.getValue(EXPECTED_VOTERS).unwrapped().equals("auto")
                        ? OptionalInt.empty()
                        : OptionalInt.of(count(config, EXPECTED_VOTERS)),
                raft(config),
                flag(config, "uitto.raft.notice-crashes")
                        && !flag(config, "uitto.raft.lease-reads")
                        && !config.getString(TRANSPORT).equals("aeron-udp"), // Crash detection needs TCP connections.
                durationOrOff(config, "uitto.raft.bootstrap-delay"),
                initialVersion(config),
                config.getString("uitto.raft.dispatcher"),
                replica(config),
                config.getString("uitto.replica.dispatcher"),
                proxy(config),
                duration(config, "uitto.proxy.ask-around-interval"),
                leaders(config),
                durationOrOff(config, "uitto.comparison.interval"),
                events(config),
                RepairSettings.of(config));
    }

    /**
     * Returns the configured addresses ({@code host:port}) of members and contact points, and this node's if it hosts
     * replicas.
     */
    public List<String> contacts() {
        return Stream.of(members.contacts().values().stream(), contactPoints.stream(), self.stream())
                .flatMap(contacts -> contacts)
                .distinct()
                .map(Contact::toString)
                .toList();
    }

    /** Rejects a configuration that relies on derived settings which its actor system does not have. */
    private static void requireComplete(Config config) {
        if (!config.getString(PROVIDER).equals("local")
                && !NodeConfig.complete(config).equals(config)) {
            throw SettingException.at(
                    config,
                    PROVIDER,
                    "with this provider, the remoting address and the folders are not derived from uitto.members, uitto.address and"
                            + " uitto.data-directory. Include uitto.conf and remove this setting, or create the actor system with the"
                            + " result of " + NodeConfig.class.getName() + ".complete(config).");
        }
    }

    private static Map<NodeId, Contact> contacts(Config config) {
        Map<NodeId, Contact> contacts = new HashMap<>();
        AddressParser.members(config).keySet().stream().sorted().forEach(id -> {
            String path = "uitto.members." + ConfigUtil.joinPath(id);
            NodeId node = checked(config, path, () -> new NodeId(id));
            Contact contact = contact(config, path, AddressParser.ofMember(config, path));
            contacts.forEach((other, taken) -> {
                if (Member.at(taken.toString()).isAt(contact.toString())) {
                    throw SettingException.at(
                            config,
                            path,
                            "members " + other + " and " + node + " are both at " + contact
                                    + ". Give each member its own address.");
                }
            });
            contacts.put(node, contact);
        });
        return contacts;
    }

    private static Contact contact(Config config, String path, String text) {
        return Contact.parse(text)
                .orElseThrow(() -> SettingException.at(
                        config, path, "\"" + text + "\" is not a valid address. " + AddressParser.hint(text)));
    }

    private static Optional<NodeId> node(Config config, Map<NodeId, Contact> contacts) {
        String id = config.getString("uitto.node");
        if (id.isEmpty()) {
            return Optional.empty();
        }
        NodeId node = checked(config, "uitto.node", () -> new NodeId(id));
        if (config.getString(PROVIDER).equals("local")
                && !(contacts.isEmpty() && contactPoints(config).isEmpty())) {
            throw SettingException.at(
                    config,
                    PROVIDER,
                    "members communicate over Pekko remoting. Set it to \"remote\", or to \"cluster\" if you use Pekko"
                            + " Cluster.");
        }
        if (!config.getString(ADDRESS).isEmpty()) {
            contact(config, ADDRESS, config.getString(ADDRESS));
        }
        if (contacts.isEmpty()) {
            checkJoining(config, node);
            return Optional.of(node);
        }
        if (!contacts.containsKey(node)) {
            throw SettingException.at(
                    config,
                    "uitto.node",
                    "\"" + id + "\" is not one of the members in uitto.members, which are "
                            + contacts.keySet().stream().sorted().toList()
                            + ". Use one of them. To join existing groups instead, set uitto.address to a host:port that no member has.");
        }
        checkAddress(config, contacts.getOrDefault(node, new Contact("", 0)), "uitto.members");
        return Optional.of(node);
    }

    /** Checks a node that is not an initial member: it will be added to its groups, or already has been. */
    private static void checkJoining(Config config, NodeId node) {
        if (AddressParser.contactPoints(config).isEmpty()) {
            throw SettingException.at(
                    config,
                    "uitto.contact-points",
                    "node " + node
                            + " should host replicas, but no other node is configured. List the initial members in uitto.members on"
                            + " every node or, to join existing groups, list some of their members"
                            + " here as host:port.");
        }
        ownContact(config);
    }

    private static Contact ownContact(Config config) {
        String host = "pekko.remote.artery.canonical.hostname";
        String port = "pekko.remote.artery.canonical.port";
        if (config.getInt(port) == 0) {
            throw SettingException.at(config, port, "other nodes must know this node's address. Set a fixed port.");
        }
        return contact(config, host, config.getString(host) + ":" + config.getInt(port));
    }

    /** Checks that remoting has the address that the setting {@code source} gives this node. */
    private static void checkAddress(Config config, Contact contact, String source) {
        String hostPath = "pekko.remote.artery.canonical.hostname";
        String portPath = "pekko.remote.artery.canonical.port";
        if (!config.getString(hostPath).equals(contact.host())) {
            throw SettingException.at(
                    config,
                    hostPath,
                    "\"" + config.getString(hostPath) + "\" does not match this node's address in " + source + ", "
                            + contact + ". Set it to \"" + contact.host() + "\".");
        }
        if (config.getInt(portPath) != contact.port()) {
            throw SettingException.at(
                    config,
                    portPath,
                    config.getInt(portPath) + " does not match this node's address in " + source + ", " + contact
                            + ". Set it to " + contact.port() + ".");
        }
    }

    private static List<Contact> contactPoints(Config config) {
        List<Contact> points = new ArrayList<>();
        for (String text : AddressParser.contactPoints(config)) {
            points.add(contact(config, "uitto.contact-points", text));
        }
        return points;
    }

    private static RaftSettings raft(Config config) {
        Duration heartbeat = duration(config, "uitto.raft.heartbeat-interval");
        Duration electionMin = duration(config, "uitto.raft.election-timeout.min");
        Duration electionMax = duration(config, "uitto.raft.election-timeout.max");
        if (electionMin.compareTo(MIN_ELECTION_TIMEOUT) < 0) {
            String path = "uitto.raft.election-timeout.min";
            throw SettingException.at(
                    config,
                    path,
                    config.getString(path)
                            + " is shorter than a heartbeat can take to arrive, which would cause constant"
                            + " elections. Set it to 500 ms, or at least " + MIN_ELECTION_TIMEOUT.toMillis()
                            + " ms.");
        }
        if (electionMin.compareTo(heartbeat.multipliedBy(4)) < 0) {
            throw SettingException.at(
                    config,
                    "uitto.raft.election-timeout.min",
                    electionMin.toMillis() + " ms is less than four times uitto.raft.heartbeat-interval ("
                            + heartbeat.toMillis()
                            + " ms): a single late heartbeat would trigger an election. Set it to "
                            + heartbeat.toMillis() * 4 + " ms or more, or the interval to " + electionMin.toMillis() / 4
                            + " ms or less.");
        }
        if (electionMax.compareTo(electionMin.multipliedBy(3).dividedBy(2)) < 0) {
            throw SettingException.at(
                    config,
                    "uitto.raft.election-timeout.max",
                    electionMax.toMillis() + " ms is too close to uitto.raft.election-timeout.min ("
                            + electionMin.toMillis() + " ms): nodes would start elections at the same time and split"
                            + " the vote. Set it to " + electionMin.toMillis() * 2 + " ms, or at least "
                            + electionMin.toMillis() * 3 / 2 + " ms.");
        }
        return new RaftSettings(
                heartbeat,
                electionMin,
                electionMax,
                duration(config, "uitto.raft.resend-interval"),
                messageBytes(config, "uitto.raft.max-append-bytes"),
                count(config, "uitto.raft.max-in-flight-messages"),
                bytes(config, "uitto.raft.max-in-flight-bytes"),
                bytes(config, "uitto.snapshot.retained-log-bytes"),
                lease(config, electionMin),
                arrayBytes(config, "uitto.snapshot.part-bytes"),
                messageBytes(config, "uitto.snapshot.chunk-bytes"),
                arrayBytes(config, "uitto.snapshot.buffer-bytes"),
                durationOrOff(config, "uitto.raft.quiesce-after"),
                ProtocolVersion.PRESENT);
    }

    private static int initialVersion(Config config) {
        String path = "uitto.raft.initial-protocol-version";
        String text = String.valueOf(config.getAnyRef(path));
        if (text.equals("auto")) {
            return ProtocolVersion.PRESENT;
        }
        return IntStream.rangeClosed(ProtocolVersion.OLDEST, ProtocolVersion.PRESENT)
                .filter(version -> text.equals(Integer.toString(version)))
                .findFirst()
                .orElseThrow(() -> SettingException.at(
                        config,
                        path,
                        "\"" + text
                                + "\" is not a protocol version that this Uitto version supports. Set it to auto, or to a whole number from "
                                + ProtocolVersion.OLDEST + " to "
                                + ProtocolVersion.PRESENT + "; see docs/operate/upgrade.md."));
    }

    /** Returns the duration at {@code path}, or zero if it is {@code off}. */
    private static Duration durationOrOff(Config config, String path) {
        return config.getString(path).equals("off") ? Duration.ZERO : duration(config, path);
    }

    private static Duration lease(Config config, Duration electionMin) {
        String path = "uitto.raft.max-clock-drift";
        String problem =
                "not a valid clock drift rate. It must be at least 0 and less than 1, for example" + " 0.05 (5 %).";
        double drift = parsed(config, path, () -> config.getDouble(path), problem);
        if (!(drift >= 0 && drift < 1)) {
            throw SettingException.at(config, path, drift + " is " + problem);
        }
        return flag(config, "uitto.raft.lease-reads")
                ? Duration.ofNanos((long) (electionMin.toNanos() * (1 - drift)))
                : Duration.ZERO;
    }

    private static ReplicaSettings replica(Config config) {
        checked(config, HeapMonitor.SETTING, () -> HeapMonitor.percentIn(config));
        return new ReplicaSettings(
                count(config, "uitto.replica.max-uncommitted-commands"),
                bytes(config, "uitto.replica.max-uncommitted-bytes"),
                messageBytes(config, "uitto.replica.max-event-bytes"),
                messageBytes(config, "uitto.replica.max-answer-bytes"),
                bytes(config, "uitto.snapshot.after-log-bytes"),
                arrayBytes(config, "uitto.snapshot.buffer-bytes"),
                duration(config, "uitto.sessions.expire-after"),
                count(config, "uitto.sessions.max-count"));
    }

    private static ProxySettings proxy(Config config) {
        return new ProxySettings(
                count(config, "uitto.proxy.max-waiting-commands"),
                count(config, "uitto.proxy.max-batch-commands"),
                messageBytes(config, "uitto.proxy.max-batch-bytes"),
                messageBytes(config, "uitto.proxy.max-command-bytes"),
                count(config, "uitto.proxy.max-batches-in-flight"),
                duration(config, "uitto.proxy.search-interval"),
                duration(config, "uitto.proxy.suspect-after"),
                duration(config, "uitto.proxy.resend-after"),
                duration(config, "uitto.proxy.give-up-after"));
    }

    /** Reads {@code uitto.events.keep}. */
    public static EventSettings events(Config config) {
        String path = "uitto.events.keep";
        String keep = config.getString(path);
        if (keep.equals("auto")) {
            return new EventSettings(EventSettings.Scope.AUTO, Optional.empty());
        } else if (keep.equals("log")) {
            return new EventSettings(EventSettings.Scope.NONE, Optional.empty());
        } else if (keep.equals("all")) {
            return new EventSettings(EventSettings.Scope.ALL, Optional.empty());
        }
        String problem =
                "not auto, log, all, or a duration of at least one minute. Write a number and a unit, such as 7d.";
        Duration time = parsed(config, path, () -> config.getDuration(path), problem);
        if (time.compareTo(MIN_RETENTION) < 0) {
            throw SettingException.at(config, path, "\"" + keep + "\" is " + problem);
        }
        RetentionCheck.requireClearUnit(config, path);
        return new EventSettings(EventSettings.Scope.ALL, Optional.of(time));
    }

    private static LeaderSettings leaders(Config config) {
        return new LeaderSettings(
                flag(config, "uitto.leaders.spread"),
                duration(config, "uitto.leaders.check-interval"),
                duration(config, "uitto.leaders.settle-after"));
    }

    private static int messageBytes(Config config, String path) {
        return MessageSizes.effectiveSize(config, path, bytes(config, path));
    }

    /** Returns the duration at {@code path}, which must be positive. */
    static Duration duration(Config config, String path) {
        Duration duration = parsed(
                config,
                path,
                () -> config.getDuration(path),
                "not a duration. Write a number and a unit, such as \"100 ms\".");
        if (duration.isZero() || duration.isNegative()) {
            throw SettingException.at(config, path, "must be a positive duration, such as \"100 ms\".");
        }
        return duration;
    }

    private static long anySize(Config config, String path) {
        return parsed(
                config,
                path,
                () -> config.getBytes(path),
                "not a size. Write a number and a unit, such as \"64 KiB\".");
    }

    private static long bytes(Config config, String path) {
        long size = anySize(config, path);
        if (size < 1) {
            throw SettingException.at(config, path, "must be positive, such as \"64 KiB\".");
        }
        return size;
    }

    private static int arrayBytes(Config config, String path) {
        long size = bytes(config, path);
        if (size > MAX_ARRAY_BYTES) {
            throw SettingException.at(config, path, size + " bytes exceeds the limit of 1 GiB. Set it to about 1 MiB.");
        }
        return (int) size;
    }

    static boolean flag(Config config, String path) {
        return parsed(config, path, () -> config.getBoolean(path), "neither on nor off.");
    }

    /** Returns the count at {@code path}, which must be at least 1. */
    static int count(Config config, String path) {
        int count = parsed(config, path, () -> config.getInt(path), "not a count. Write a whole number, such as 1000.");
        if (count < 1) {
            throw SettingException.at(config, path, count + " must be 1 or more.");
        }
        return count;
    }

    private static <T> T parsed(Config config, String path, Supplier<T> read, String problem) {
        try {
            return read.get();
        } catch (ConfigException.WrongType | ConfigException.BadValue _) {
            String value = config.getValue(path).render(ConfigRenderOptions.concise());
            throw SettingException.at(config, path, value + " is " + problem);
        }
    }

    private static <T> T checked(Config config, String path, Supplier<T> read) {
        try {
            return read.get();
        } catch (ConfigException | IllegalArgumentException e) {
            throw SettingException.at(config, path, String.valueOf(e.getMessage()));
        }
    }
}
