package org.uitto.samples.etcd.flags;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The flags of etcd 3.4 to 3.6, by the way in which this server treats them. Names are without the leading dashes. */
final class EtcdFlag {
    /** Flags that become an option of the command. */
    static final Map<String, String> OPTIONS = Map.of(
            "data-dir",
            "--data",
            "cert-file",
            "--cert-file",
            "key-file",
            "--key-file",
            "trusted-ca-file",
            "--trusted-ca-file");

    /** Flags whose value is the value of a setting in {@code uitto-etcd}. */
    static final Map<String, String> SETTINGS = Map.of(
            "bcrypt-cost", "auth.bcrypt-cost",
            "max-txn-ops", "max-txn-ops",
            "max-request-bytes", "max-request-bytes");

    /** Flags with a translation of their own in {@link EtcdFlags}. */
    static final Set<String> TRANSLATED = names("""
            name listen-client-urls listen-metrics-urls advertise-client-urls initial-cluster initial-cluster-state client-cert-auth auth-token auth-token-ttl
            quota-backend-bytes auto-compaction-mode auto-compaction-retention watch-progress-notify-interval heartbeat-interval
            election-timeout""");

    /** Flags for the connections between members, which a single node does not have. */
    static final Set<String> PEER = names("""
            listen-peer-urls initial-advertise-peer-urls initial-cluster-token peer-cert-file peer-key-file peer-client-cert-file
            peer-client-key-file peer-trusted-ca-file peer-client-cert-auth peer-auto-tls peer-crl-file peer-cert-allowed-cn
            peer-cert-allowed-hostname peer-skip-client-san-verification""");

    /** Flags that tune parts of etcd which this server does not have. No guarantee to clients depends on them. */
    static final Set<String> WITHOUT_EFFECT = names("""
            snapshot-count snapshot-catchup-entries max-snapshots max-wals backend-batch-interval backend-batch-limit
            backend-bbolt-freelist-type pre-vote initial-election-tick-advance strict-reconfig-check initial-corrupt-check
            corrupt-check-time compact-hash-check-enabled compact-hash-check-time compaction-batch-limit compaction-sleep-interval
            enable-lease-checkpoint enable-lease-checkpoint-persist warning-apply-duration warning-unary-request-duration
            bootstrap-defrag-threshold-megabytes txn-mode-write-with-shared-buffer grpc-keepalive-min-time grpc-keepalive-interval
            grpc-keepalive-timeout max-concurrent-streams socket-reuse-address socket-reuse-port raft-read-timeout raft-write-timeout
            logger log-level log-outputs log-output log-format log-package-levels debug enable-log-rotation log-rotation-config-json
            metrics enable-pprof enable-grpc-gateway unsafe-no-fsync feature-gates v2-deprecation self-signed-cert-validity max-learners
            memory-mlock downgrade-check-time stop-grpc-service-on-defrag""");

    /** Flags that take no separate value. */
    static final Set<String> BOOLEAN = names("""
            client-cert-auth peer-client-cert-auth peer-auto-tls peer-skip-client-san-verification pre-vote initial-election-tick-advance
            strict-reconfig-check initial-corrupt-check compact-hash-check-enabled enable-lease-checkpoint enable-lease-checkpoint-persist
            txn-mode-write-with-shared-buffer socket-reuse-address socket-reuse-port debug enable-log-rotation enable-pprof
            enable-grpc-gateway unsafe-no-fsync memory-mlock stop-grpc-service-on-defrag auto-tls enable-v2 force-new-cluster
            enable-distributed-tracing""");

    /** The remedy for a flag that describes a cluster. */
    static final String USE_CONFIG =
            "Configure the members of a cluster, and TLS between them, with --config or UITTO_MEMBERS.";

    /** Flags that are refused unless they are false, each with its remedy. */
    static final Map<String, String> REFUSED = refused();

    private EtcdFlag() {}

    private static Map<String, String> refused() {
        Map<String, String> all = new HashMap<>();
        BiConsumer<String, String> add = (names, remedy) -> names(names).forEach(name -> all.put(name, remedy));
        add.accept("config-file", "Pass the settings in that file as flags.");
        add.accept("wal-dir", "The log is in the data folder, or in uitto.journal.directory.");
        add.accept(
                "discovery discovery-srv discovery-srv-name discovery-fallback discovery-proxy discovery-token discovery-endpoints",
                USE_CONFIG);
        add.accept("force-new-cluster", "Use the command \"recover\".");
        add.accept("listen-client-http-urls", "The addresses in --listen-client-urls serve both gRPC and HTTP.");
        add.accept("auto-tls", "Pass a certificate with --cert-file and --key-file.");
        add.accept(
                "client-crl-file client-cert-allowed-hostname client-cert-file client-key-file",
                "Restrict clients with --trusted-ca-file and with users.");
        add.accept(
                "cipher-suites tls-min-version tls-max-version",
                "Restrict TLS with jdk.tls.disabledAlgorithms in the JVM's security properties.");
        add.accept("cors host-whitelist", "Requests from web pages are always rejected.");
        add.accept("enable-v2 proxy", "Only the v3 API is served.");
        add.accept("enable-distributed-tracing", "Use the OpenTelemetry Java agent.");
        add.accept("root-password", "Use \"etcdctl user add root\" and \"etcdctl auth enable\".");
        return Map.copyOf(all);
    }

    static boolean isKnown(String name) {
        return Stream.of(OPTIONS.keySet(), SETTINGS.keySet(), TRANSLATED, PEER, WITHOUT_EFFECT, REFUSED.keySet())
                .anyMatch(names -> names.contains(name));
    }

    private static Set<String> names(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }
}
