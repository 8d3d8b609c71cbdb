package org.uitto.tools.tls;

import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The certificates that the services of an actor system present to their clients. Thread-safe. */
public final class ServiceCertificates implements Extension {
    private static final Id ID = new Id();

    private final Map<String, Supplier<Instant>> expiries = new ConcurrentHashMap<>();

    private ServiceCertificates() {}

    /** Returns the certificates of {@code system}. */
    public static ServiceCertificates of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns the expiry time of the certificate in use, by the name of each service that has one. */
    public Map<String, Supplier<Instant>> expiries() {
        return Map.copyOf(expiries);
    }

    void add(String service, Supplier<Instant> expiry) {
        expiries.put(service, expiry);
    }

    private static final class Id extends ExtensionId<ServiceCertificates> {
        @Override
        public ServiceCertificates createExtension(ActorSystem<?> system) {
            return new ServiceCertificates();
        }
    }
}
