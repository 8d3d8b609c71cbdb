package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import org.junit.jupiter.api.Test;

class CredentialLoggingTest {
    @Test
    void theDebugLevelDoesNotApplyToTheSignerOfS3Requests() throws JoranException {
        LoggerContext context = new LoggerContext();
        context.putProperty("UITTO_LOG_LEVEL", "DEBUG");
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);

        configurator.doConfigure(getClass().getResource("/cli-logback.xml"));

        assertTrue(context.getLogger("org.uitto.backup").isDebugEnabled());
        assertFalse(context.getLogger("org.apache.http.wire").isDebugEnabled());
        assertFalse(context.getLogger("software.amazon.awssdk.http.auth.aws.internal.signer")
                .isDebugEnabled());
    }
}
