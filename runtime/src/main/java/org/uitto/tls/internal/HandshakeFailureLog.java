package org.uitto.tls.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.tls.NodeKeys;

/** Logs who was refused and why. Whoever is refused tries again and again: the same is said once in ten minutes. */
public final class HandshakeFailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);
    private static final long AGAIN_AFTER_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MOST_SENTENCES = 100;

    private final Map<String, Long> saidAtNanos = new HashMap<>();

    /** Logs the refusal; {@code who} begins the sentence. */
    public synchronized void log(String who, String why) {
        long now = System.nanoTime();
        saidAtNanos.values().removeIf(said -> now - said >= AGAIN_AFTER_NANOS);
        String sentence = who + ": " + why;
        if (saidAtNanos.size() < MOST_SENTENCES && saidAtNanos.putIfAbsent(sentence, now) == null) {
            LOG.warn("{}", sentence);
        }
    }
}
