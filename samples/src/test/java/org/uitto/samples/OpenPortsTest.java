package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Programs;
import org.uitto.laboratory.cluster.LocalCluster;

/** Runs real processes that listen on all addresses, in a network namespace that has only loopback. */
@Tag("thorough")
@Tag("acceptance")
class OpenPortsTest {
    private static final String PRELUDE = """
            ip link set lo up
            uitto() { exec "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC org.uitto.samples.Main "$@"; }
            start() { uitto "$@" > server.out 2>&1 & server=$!; }
            stop() { kill $server; wait $server; }
            await() { until "$@" > /dev/null 2>&1; do kill -0 $server || { cat server.out; exit 1; }; sleep 0.3; done; }
            get() { curl --noproxy '*' -s "$@"; }
            """;

    @TempDir
    private Path folder = Path.of("");

    /** Returns the output of {@code script}. Its processes end with the namespace. */
    private String run(String script) throws Exception {
        Programs.assumeLinuxWith("unshare", "ip", "curl");
        assumeTrue(start("true").waitFor() == 0, "Needs user namespaces");
        Process shell = start(PRELUDE + script);
        try {
            shell.waitFor();
        } finally {
            shell.destroyForcibly();
        }
        return Files.readString(folder.resolve("output"));
    }

    private Process start(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "unshare",
                        "--map-root-user",
                        "--net",
                        "--pid",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment()
                .put("JAVA", ProcessHandle.current().info().command().orElseThrow());
        builder.environment().put("CLASSPATH", LocalCluster.OWN_CLASS_PATH);
        return builder.start();
    }

    private static void assertContains(String output, String... parts) {
        List.of(parts).forEach(part -> assertTrue(output.contains(part), () -> part + " is not in " + output));
    }

    @Test
    void anOpenWebPortServesProbesAndMetricsButNoPages() throws Exception {
        String output = run("""
                export UITTO_NODE=a UITTO_MEMBERS=a=127.0.0.1:7351 UITTO_DATA="$PWD/a" UITTO_WEB_ADDRESSES=a=127.0.0.1:7361
                export UITTO_BIND_HOST=0.0.0.0 UITTO_SETTINGS='uitto.remoting.trusted-network = on'
                start node
                await get --fail http://127.0.0.1:7361/ready
                for path in live metrics cluster/; do get -o page -w "$path %{http_code}\\n" http://127.0.0.1:7361/$path; done
                cat page
                (UITTO_SETTINGS= uitto status); echo "status exits with $?"
                """);

        assertContains(output, "live 200", "metrics 200", "cluster/ 403", "uitto-web.trusted-network = on");
        assertContains(output, "uitto.remoting.trusted-network = on", "status exits with 3");
    }

    @Test
    void redisDoesNotStartWithoutAuthentication() throws Exception {
        String output = run("(uitto redis --host 0.0.0.0 --data \"$PWD/redis\"); echo \"exits with $?\"");

        assertContains(output, "--trusted-network", "exits with 3");
        assertFalse(Files.exists(folder.resolve("redis")));
    }

    @Test
    void etcdServesTheNetworkOnlyWhileUsersAreEnabled() throws Exception {
        Programs.assumeInstalled("etcdctl");
        String output = run("""
                (uitto etcd --host 0.0.0.0 --data "$PWD/etcd"); echo "exits with $?"
                ctl() { etcdctl --command-timeout 30s --dial-timeout 30s "$@"; }
                start etcd --data "$PWD/etcd"
                await grep ready server.out
                ctl put key value; ctl user add root:secret; ctl user grant-role root root; ctl auth enable
                stop; : > server.out
                start etcd --host 0.0.0.0 --data "$PWD/etcd"
                await grep ready server.out
                echo "root reads $(ctl --user root:secret get key --print-value-only)"
                ctl --user root:secret auth disable
                echo "a stranger gets $(get -d '{"key": "a2V5"}' http://127.0.0.1:2379/v3/kv/range)"
                """);

        assertContains(output, "enable users first", "exits with 3", "root reads value", "Authentication Disabled");
        assertContains(output.substring(output.indexOf("a stranger gets")), "without authentication");
    }
}
