package org.uitto.samples.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.nemesis.Namespaces;
import org.uitto.laboratory.nemesis.UnsupportedFaultException;
import org.uitto.samples.docs.Block;

/**
 * The Kubernetes manifest yields a cluster whose pods may restart on any host. Skipped where network namespaces are
 * unavailable.
 */
@Tag("long")
@Timeout(600)
class PodsTest {
    private static final Pattern IN_A_POD = Pattern.compile("kubectl exec (\\S+) -- (.+)");
    private static final String STATUS = " status ";

    @TempDir
    private Path folder = Path.of("");

    private static Namespaces hosts() {
        try {
            return Namespaces.open(List.of("a", "b", "c", "d"));
        } catch (UnsupportedFaultException e) {
            return Assumptions.abort(String.valueOf(e.getMessage()));
        }
    }

    @Test
    void aPodRestartedAtANewAddressIsFoundByName() throws IOException, InterruptedException {
        Matcher shown = IN_A_POD.matcher(
                Block.with("docs/operate/kubernetes.md", "kubectl exec").lineWith("kubectl exec"));
        assertTrue(shown.matches());
        String status = shown.group(2);
        String counter = status.replace(STATUS, " counter add 5 ") + " --timeout 120";
        try (Pods pods = new Pods(hosts(), folder)) {
            pods.start("uitto-0", "a");
            pods.start("uitto-1", "b");
            pods.start("uitto-2", "c");
            for (String pod : List.of("uitto-0", "uitto-1", "uitto-2")) {
                pods.awaitReady(pod);
            }
            pods.run(shown.group(1), status);
            assertEquals("5", pods.run("uitto-0", counter));

            pods.stop("uitto-2");
            pods.start("uitto-2", "d");
            pods.awaitReady("uitto-2");
            pods.kill("uitto-0"); // Now nothing is committed without the pod that has moved.

            assertEquals("10", pods.run("uitto-1", counter));
        }
    }
}
