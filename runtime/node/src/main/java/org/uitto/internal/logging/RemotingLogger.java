package org.uitto.internal.logging;

import java.util.regex.Pattern;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Pekko's logger for SLF4J, which logs failed attempts to reach a node at INFO. {@code uitto.conf} selects it. Pekko warns of each attempt of
 * each stream, also while the nodes of a new cluster are being started. Uitto reports an unreachable member once.
 */
public final class RemotingLogger extends Slf4jLogger {
    private static final Pattern FAILED_ATTEMPT = Pattern.compile(
            "\\[outbound connection to .*Tcp command \\[Connect\\(|Outbound .* failed\\. Restarting it\\. .*HandshakeTimeoutException");

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        super.aroundReceive(
                receive,
                message instanceof Logging.Warning warning
                                && FAILED_ATTEMPT
                                        .matcher(String.valueOf(warning.message()))
                                        .lookingAt()
                        ? new Logging.Info(warning.logSource(), warning.logClass(), warning.message())
                        : message);
    }
}
