package org.uitto.internal.registry;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.uitto.balance.NodesStatus;
import org.uitto.internal.settings.UittoSettings;

/** The {@link Registry} as this node or client knows it. Thread-safe. */
public final class NodeRegistry {
    private final UittoSettings settings;
    private final Optional<NodeRecord> own;
    private final LocalReplicas replicas = new LocalReplicas();
    private final GroupInventory inventory = new GroupInventory(this);
    private Optional<ActorRef> store = Optional.empty();
    /** Whether an operator has told this process to retire. It then accepts being forgotten, whereas its next start joins again. */
    private boolean isAskedToRetire;

    private volatile Registry value = Registry.EMPTY;
    private volatile long fingerprint;
    private volatile List<String> contacts;
    private volatile boolean isLoaded;
    private volatile Optional<NodesStatus> status = Optional.empty();

    public NodeRegistry(UittoSettings settings) {
        this.settings = settings;
        this.contacts = settings.contacts();
        this.isLoaded = !settings.repair().monitorsNodes();
        this.own = settings.node()
                .map(id -> new NodeRecord(
                        id,
                        settings.self().orElseThrow().toString(),
                        settings.repair().zone(),
                        settings.members().contactOf(id).isPresent(),
                        false,
                        false,
                        1));
        own.map(Registry::of).ifPresent(this::merge);
    }

    /** Starts to load the registry from this node's journal, unless that has been done. */
    public synchronized void open(Function<Props, ActorRef> spawn) {
        if (!isLoaded && store.isEmpty()) {
            store = Optional.of(
                    spawn.apply(RegistryStore.props(own.orElseThrow().id(), this)));
        }
    }

    synchronized void onLoaded(Registry stored) {
        merge(stored);
        isLoaded = true;
        save();
    }

    /** Merges a change that an operator has sent to this node. */
    public synchronized void update(Registry change) {
        isAskedToRetire |= own.map(node -> change.nodes().get(node.id()))
                .filter(NodeRecord::isRetiring)
                .isPresent();
        merge(change);
    }

    /** Merges {@code other} into the registry. An entry that misrepresents this node is superseded. */
    public synchronized void merge(Registry other) {
        Registry before = value;
        Registry merged = before.merge(other);
        if (own.isPresent()) {
            NodeRecord known =
                    Objects.requireNonNull(merged.nodes().get(own.get().id()));
            isAskedToRetire &= known.isRetiring() || known.isForgotten();
            NodeRecord correct = known.isRetiring() ? own.get().retiring() : own.get();
            if (!known.equals(correct.withVersion(known.version())) && !(known.isForgotten() && isAskedToRetire)) {
                merged = merged.merge(Registry.of(correct.withVersion(known.version() + 1)));
            }
        }
        if (merged.equals(before)) {
            return;
        }
        Set<String> addresses = new LinkedHashSet<>(settings.contacts());
        merged.nodes().values().stream()
                .filter(NodeRecord::isForgotten)
                .forEach(node -> addresses.remove(node.address()));
        merged.current().filter(node -> node.version() > 0).forEach(node -> addresses.add(node.address()));
        contacts = List.copyOf(addresses);
        value = merged;
        fingerprint = UUID.nameUUIDFromBytes(merged.toString().getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits();
        save();
        if (!merged.initial().equals(before.initial())) {
            replicas.onInitialMembersChanged();
        }
    }

    /** Stores nothing while the settings describe the cluster, so that a mistake in them can be corrected by a restart. */
    private void save() {
        boolean isAsConfigured = value.pauseVersion() == 0
                && value.initial().nodes().isEmpty()
                && value.nodes().values().stream()
                        .allMatch(node -> settings.contacts().contains(node.address())
                                && !node.isForgotten()
                                && !node.isRetiring());
        if (isLoaded) {
            store.ifPresent(actor ->
                    actor.tell(new RegistryStore.Save(value.withoutDecisions(), isAsConfigured), ActorRef.noSender()));
        }
    }

    public Registry value() {
        return value;
    }

    /** Returns a hash of {@link #value}, which is never 0 on a node. */
    public long fingerprint() {
        return fingerprint;
    }

    public synchronized boolean isAskedToRetire() {
        return isAskedToRetire;
    }

    /** Returns whether another node replies to the pings of this one, which thus learns the address of every new node. */
    public boolean isExchanged() {
        return status.stream()
                        .flatMap(known -> known.nodes().stream())
                        .filter(NodesStatus.Node::isResponsive)
                        .count()
                > 1;
    }

    public GroupInventory inventory() {
        return inventory;
    }

    public boolean isLoaded() {
        return isLoaded;
    }

    public LocalReplicas replicas() {
        return replicas;
    }

    /** Returns the configured addresses and those of the nodes that have been seen, without forgotten nodes. */
    public List<String> contacts() {
        return contacts;
    }

    /** Returns the addresses of the initial members of new groups by node id, once they differ from {@code uitto.members}. */
    public Optional<Map<String, String>> initialMembers() {
        Registry known = value;
        Map<String, String> members = known.initial().nodes().stream()
                .flatMap(id -> Stream.ofNullable(known.nodes().get(id)))
                .distinct()
                .collect(Collectors.toMap(node -> node.id().value(), NodeRecord::address));
        return members.isEmpty() ? Optional.empty() : Optional.of(members);
    }

    Optional<NodesStatus> status() {
        return status;
    }

    /** Sets this node's own view of the cluster. */
    public void publish(NodesStatus latest) {
        status = Optional.of(latest);
    }
}
