package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.NonMemberCheck;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.node.ArteryTransport;
import org.uitto.node.Contact;

/** Decides which nodes bootstrap a group, and where they look for an existing one first. Thread-safe. */
final class GroupBootstrap {
    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final AdminClient admin;
    private final ClusterNameCheck names;
    private final TypeLocations placement;
    private final long startedAtNanos;

    GroupBootstrap(NodeEnvironment environment, AdminClient admin, ClusterNameCheck names, TypeLocations placement) {
        this.placement = placement;
        this.environment = environment;
        this.system = environment.system();
        this.settings = environment.settings();
        this.admin = admin;
        this.names = names;
        this.startedAtNanos = environment.nanoTime();
    }

    /**
     * Returns the bootstrap configuration of the group of {@code actor}; unknown on a node that joins an existing
     * group.
     */
    Configuration configuration(ReplicaDefinition actor) {
        Optional<Map<String, String>> addresses = actor.addresses()
                .or(() -> environment
                        .registry()
                        .initialMembers()
                        .filter(_ -> actor.members().isEmpty()));
        if (addresses.isPresent()) {
            return configuration(addresses.get());
        }
        Map<NodeId, Member> bootstrap = new TreeMap<>();
        settings.members().contacts().forEach((node, contact) -> {
            if (actor.members().isEmpty() || actor.members().contains(node)) {
                bootstrap.put(node, Member.at(contact.toString()));
            }
        });
        if (!bootstrap.isEmpty() && !bootstrap.keySet().containsAll(actor.members())) {
            throw SettingException.at(
                    system.settings().config(),
                    "uitto.members",
                    "the initial members of " + actor.group() + " are " + actor.members() + ", but only "
                            + bootstrap.keySet() + " of them are listed here. Add the others on every node.");
        }
        Optional<NodeId> restorer = StartupRestore.restoringNode(environment);
        if (!bootstrap.isEmpty() && restorer.isPresent() && !bootstrap.containsKey(restorer.get())) {
            environment
                    .log()
                    .warn(
                            "Group {} is not bootstrapped while uitto.backup.restore-from is set, because its members exclude node {}, which may have"
                                    + " restored it. If it has no leader, start it on that node too or, if it is new, remove the setting.",
                            actor.group(),
                            restorer.get());
            return Configuration.UNKNOWN;
        }
        return bootstrap.isEmpty() ? Configuration.UNKNOWN : Configuration.of(bootstrap);
    }

    /** Only the nodes at these addresses bootstrap, so that a copy that was restored elsewhere never contacts them. */
    private Configuration configuration(Map<String, String> addresses) {
        Map<NodeId, Member> members = new TreeMap<>();
        addresses.forEach((node, address) -> members.put(new NodeId(node), Member.at(address)));
        Member own = members.get(settings.node().orElseThrow());
        return own != null && own.isAt(settings.self().orElseThrow().toString())
                ? Configuration.of(members)
                : Configuration.UNKNOWN;
    }

    /** Returns whether the cluster has replaced initial members since a replica started with {@code bootstrap}. */
    boolean isOutdated(ReplicaDefinition actor, Configuration bootstrap) {
        return !configuration(actor).voters().equals(bootstrap.voters());
    }

    GroupAbsenceCheck absenceCheck(GroupId group, Configuration bootstrap, boolean isFromSplit) {
        // The log of its parent shows that the group of a split is new.
        boolean needsReplies = !isFromSplit && !settings.bootstrapDelay().isZero();
        return new GroupAbsenceCheck(
                        admin.census(),
                        group,
                        () -> needsReplies ? nodesOutside(bootstrap) : List.of(),
                        address -> placement.cannotHave(address, group),
                        settings.bootstrapDelay(),
                        environment::nanoTime)
                .unless(node -> placement.mayShare(node, group));
    }

    /**
     * Connecting is slow only right after this node has started. Later, a few heartbeat intervals are enough for a
     * reply.
     */
    ArteryTransport.Discovery discovery(
            ReplicaDefinition actor, Configuration bootstrap, GroupAbsenceCheck absence, NonMemberCheck nonMember) {
        List<Contact> others = nodesOutside(bootstrap);

        Duration shortest = settings.raft().electionTimeoutMin().dividedBy(others.isEmpty() ? 2 : 1);
        boolean isAlone = bootstrap.members().size() == 1 && others.isEmpty();
        UnverifiedSenders senders = new UnverifiedSenders(names, bootstrap);

        return new ArteryTransport.Discovery(
                others,
                () -> {
                    // No leader can reach the replica of a shared log before that has started.
                    Duration left = settings.bootstrapDelay()
                            .minusNanos(
                                    environment.nanoTime() - startedAtNanos - placement.startDelayNanos(actor.group()));
                    return isAlone || left.compareTo(shortest) < 0 ? shortest : left;
                },
                () -> ownObstacle(actor, bootstrap).or(() -> unconfirmedNodes(absence, senders)),
                nonMember::isConfirmed,
                senders::admits);
    }

    private Optional<String> ownObstacle(ReplicaDefinition actor, Configuration bootstrap) {
        if (!environment.registry().isLoaded()) {
            return Optional.of("the node has not loaded the addresses of the other nodes from its journal");
        } else if (isOutdated(actor, bootstrap)) {
            return Optional.of("its initial members have changed, so the replica starts again");
        }
        return placement.bootstrapObstacle(actor.group());
    }

    private static Optional<String> unconfirmedNodes(GroupAbsenceCheck absence, UnverifiedSenders senders) {
        List<String> addresses = Stream.concat(absence.unconfirmed().stream(), senders.unconfirmed().stream())
                .distinct()
                .toList();
        return addresses.isEmpty()
                ? Optional.empty()
                : Optional.of("it may exist on the nodes at " + addresses + ", which are unreachable or have not loaded"
                        + " their data. Start them. If they are gone permanently, run \"nodes forget\"");
    }

    private List<Contact> nodesOutside(Configuration bootstrap) {
        Set<String> others = new LinkedHashSet<>(environment.registry().contacts());
        others.remove(settings.self().orElseThrow().toString());
        bootstrap.members().forEach((node, member) -> {
            member.contact().ifPresent(others::remove);
            settings.members().contactOf(node).ifPresent(contact -> others.remove(contact.toString()));
            // The registry may still have the address from before a restart.
            Optional.ofNullable(environment.registry().value().nodes().get(node))
                    .ifPresent(known -> others.remove(known.address()));
        });
        return others.stream().map(AdminClient::parseAddress).toList();
    }
}
