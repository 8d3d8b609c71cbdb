package org.uitto.reach;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.node.Contact;
import org.uitto.tls.Certificates;

/** A reachability probe: diagnoses why a node does not reply, and describes the cause for the operator. Thread-safe. */
@InternalApi
public final class Lookout {
    private static final Logger LOG = LoggerFactory.getLogger(Lookout.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

    private final String systemName;
    private final Executor blocking;
    private final Function<Contact, CompletionStage<List<String>>> groups;
    private final Certificates certificates;
    private final Map<Contact, Long> lastProbeNanos = new ConcurrentHashMap<>();
    private final Map<Contact, String> diagnoses = new ConcurrentHashMap<>();
    private final Map<String, String> actualAddresses = new ConcurrentHashMap<>();

    /**
     * Creates a probe for the nodes of the actor system {@code systemName}.
     *
     * @param blocking an executor on which it may block while connecting
     * @param groups asks a node for the groups that it hosts
     * @param certificates diagnoses TLS handshake failures with a node that is listening
     */
    public Lookout(
            String systemName,
            Executor blocking,
            Function<Contact, CompletionStage<List<String>>> groups,
            Certificates certificates) {
        this.systemName = systemName;
        this.blocking = blocking;
        this.groups = groups;
        this.certificates = certificates;
    }

    /** Records that the actor system addressed as {@code called} has the address {@code found}. */
    public void found(String called, String found) {
        if (actualAddresses.put(called, found) == null) {
            LOG.warn("{}", wrongAddressMessage(called, found));
        }
    }

    /** Starts probing {@code contact} in the background, unless it was probed recently. */
    public void lookAt(Contact contact, String group) {
        long now = System.nanoTime();
        Long last = lastProbeNanos.get(contact);
        if (last == null || now - last >= PROBE_INTERVAL_NANOS) {
            lastProbeNanos.put(contact, now);
            blocking.execute(() -> probe(contact, group));
        }
    }

    private void probe(Contact contact, String group) {
        Optional<String> connectionError = connectionError(contact);
        if (connectionError.isPresent()) {
            diagnoses.put(contact, connectionError.get());
            return;
        }
        groups.apply(contact).whenComplete((hosted, _) -> {
            if (hosted == null) {
                blocking.execute(() -> diagnoses.put(
                        contact, certificates.obstacle(contact.toString()).orElseGet(() -> noReplyMessage(contact))));
            } else if (hosted.contains(group)) {
                diagnoses.put(
                        contact,
                        "it runs a replica, which is too busy to reply in time, or has no leader; check its load, and that a majority of the members is up");
            } else {
                diagnoses.put(
                        contact,
                        "it runs no replica of " + group + ", only of " + hosted + "; " + howToStart(group)
                                + " If the application no longer has it, run \"retire\"");
            }
        });
    }

    private static String howToStart(String group) {
        return group.startsWith("entities-")
                ? "the entity type is probably not initialized there. Check its name, and call ClusterSharding.init for it on each node."
                : "has it been started there?";
    }

    /** Returns why a TCP connection to {@code contact} fails; empty if it succeeds. */
    private static Optional<String> connectionError(Contact contact) {
        InetSocketAddress address = new InetSocketAddress(contact.host(), contact.port());
        if (address.isUnresolved()) {
            return Optional.of("unknown host");
        }
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            return Optional.empty();
        } catch (SocketTimeoutException _) {
            return Optional.of("connection timed out");
        } catch (ConnectException _) {
            return Optional.of("connection refused; is the node up?");
        } catch (IOException e) {
            return Optional.of("connection failed: " + e.getMessage());
        }
    }

    private static String noReplyMessage(Contact contact) {
        return "the port is open, but no actor system replies as " + contact.host()
                + ": the node's pekko.remote.artery.canonical.hostname and the name of its actor system (uitto.system-name here) must match the address used, and pekko.remote.artery.transport must be the same on both sides";
    }

    /** Returns the diagnoses for {@code contacts}, as a suffix for an error message; empty if there are none. */
    public String report(List<String> contacts) {
        String reports = contacts.stream()
                .flatMap(text -> Contact.parse(text).stream())
                .flatMap(contact -> report(contact).stream())
                .collect(Collectors.joining("; "));
        return reports.isEmpty() ? "" : ". Diagnosis: " + reports;
    }

    /** Explains why the node at {@code contact} does not reply although its port is open; empty if that is closed. Blocks for up to a second. */
    public Optional<String> misaddressing(Contact contact) {
        String called = contact.address(systemName);
        return Optional.ofNullable(actualAddresses.get(called))
                .map(found -> wrongAddressMessage(called, found))
                .or(() -> connectionError(contact).isPresent()
                        ? Optional.empty()
                        : Optional.of("its port is open, so either it is overloaded, or its actor system is not "
                                + called + ". Compare uitto.system-name and the host with those of the node"));
    }

    private Optional<String> report(Contact contact) {
        String found = actualAddresses.get(contact.address(systemName));
        return Optional.ofNullable(
                        found == null
                                ? diagnoses.get(contact)
                                : wrongAddressMessage(contact.address(systemName), found))
                .or(() -> certificates.refusal(contact.toString()))
                .map(text -> contact + ": " + text);
    }

    private static String wrongAddressMessage(String called, String found) {
        return "Wrong address " + called + ": the actor system there is " + found
                + ". Use that address: set uitto.system-name, and the host in uitto.contact-points or uitto.members";
    }

    /** Clears the diagnoses, after a node has replied. */
    public void answered() {
        diagnoses.clear();
    }
}
