package org.uitto.laboratory.faults;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.remote.RARP;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.node.Contact;

/** Injects faults into this node, as instructed by lines from the parent process. */
public final class InducedFaults {
    /** The additional settings that enable fault injection on a node. */
    public static final String SETTINGS = """
            uitto-mishaps.from-standard-input = on
            uitto.log.journal = "%s"
            pekko.remote.artery.advanced.test-mode = on
            """.formatted(SlowJournal.PLUGIN);

    private static final Logger LOG = LoggerFactory.getLogger(InducedFaults.class);

    private final ActorSystem<?> system;

    /** Creates the injector for {@code system}, which must be a member. */
    public InducedFaults(ActorSystem<?> system) {
        this.system = system;
    }

    /** Returns whether fault injection is enabled. */
    public static boolean isEnabled(Config settings) {
        return settings.getBoolean("uitto-mishaps.from-standard-input");
    }

    /** Returns the line that blocks all traffic to and from the node at {@code address}. */
    public static String cut(String address) {
        return "cut " + address;
    }

    /** Returns the line that undoes a {@link #cut}. */
    public static String heal(String address) {
        return "mend " + address;
    }

    /** Returns the line that delays each log write by {@code delay}; zero removes the delay. */
    public static String slow(Duration delay) {
        return "slow " + delay.toMillis();
    }

    /** Executes {@code line}; a failure is logged. */
    public void execute(String line) {
        try {
            perform(line);
        } catch (RuntimeException e) {
            LOG.warn("Fault command \"{}\" failed", line, e);
        }
    }

    private void perform(String line) {
        String[] words = line.strip().split(" ", 2);
        String argument = words.length < 2 ? "" : words[1];
        switch (words[0]) {
            case "cut" -> throttle(argument, true);
            case "mend" -> throttle(argument, false);
            case "slow" ->
                journal().tell(new SlowJournal.Delay(Duration.ofMillis(Long.parseLong(argument))), ActorRef.noSender());
            default -> LOG.warn("Unknown fault command \"{}\"", line);
        }
    }

    private ActorRef journal() {
        return Persistence.get(Adapter.toClassic(system)).journalFor(SlowJournal.PLUGIN, ConfigFactory.empty());
    }

    @SuppressWarnings("deprecation") // The message belongs to classic remoting, but also controls Artery's test mode.
    private void throttle(String contact, boolean isCut) {
        Contact peer = Contact.parse(contact).orElseThrow(() -> new IllegalArgumentException(contact));
        Address address = new Address("pekko", system.name(), peer.host(), peer.port());
        RARP remoting = (RARP) RARP.get(Adapter.toClassic(system));
        remoting.provider()
                .transport()
                .managementCommand(new org.apache.pekko.remote.transport.ThrottlerTransportAdapter.SetThrottle(
                        address,
                        scalaObject(
                                org.apache.pekko.remote.transport.ThrottlerTransportAdapter.Direction.class,
                                "Direction$Both$"),
                        scalaObject(
                                org.apache.pekko.remote.transport.ThrottlerTransportAdapter.ThrottleMode.class,
                                isCut ? "Blackhole$" : "Unthrottled$")))
                .isCompleted();
    }

    /** Returns a Scala object that Java cannot reference by name. */
    private static <T> T scalaObject(Class<T> type, String name) {
        try {
            Class<?> found = Class.forName("org.apache.pekko.remote.transport.ThrottlerTransportAdapter$" + name);
            return type.cast(found.getField("MODULE$").get(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Cannot inject network faults: this version of Pekko has no ThrottlerTransportAdapter." + name, e);
        }
    }
}
