package org.uitto.samples.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.uitto.tools.server.LoopbackPorts;

/** A Patroni process with its PostgreSQL server. Patroni elects the primary through the etcd API. */
final class Patroni implements AutoCloseable {
    /** Patroni and PostgreSQL refuse to run as root. */
    private static final String USER = "postgres";

    private static final String SETTINGS = """
            scope: shop
            name: %1$s
            restapi: {listen: '127.0.0.1:%2$d', connect_address: '127.0.0.1:%2$d'}
            etcd3: {hosts: [%3$s]}
            bootstrap:
              dcs: {ttl: 30, loop_wait: 1, retry_timeout: 14, postgresql: {use_pg_rewind: false}}
              initdb: [{encoding: UTF8}, {locale: C}]
              pg_hba: ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust']
            postgresql:
              listen: '127.0.0.1:%4$d'
              connect_address: '127.0.0.1:%4$d'
              data_dir: %5$s/data
              bin_dir: %6$s
              pgpass: %5$s/pgpass
              authentication:
                superuser: {username: postgres, password: of-this-test}
                replication: {username: standby, password: of-this-test}
              parameters: {unix_socket_directories: '%5$s', fsync: off}
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int restPort = LoopbackPorts.one();
    private final int port = LoopbackPorts.one();
    private final Path folder;
    private final Process process;

    /** Starts Patroni with fresh data in {@code folder}. */
    Patroni(String name, Path folder, Path postgresql, List<URI> etcd) throws IOException {
        this.folder = Files.createDirectory(folder.resolve(name));
        Files.setOwner(
                this.folder,
                FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        String hosts =
                etcd.stream().map(node -> "'" + node.getAuthority() + "'").collect(Collectors.joining(", "));
        Path settings = Files.writeString(
                this.folder.resolve("patroni.yml"),
                SETTINGS.formatted(name, restPort, hosts, port, this.folder, postgresql));
        this.process = new ProcessBuilder(
                        "setpriv",
                        "--reuid=" + USER,
                        "--regid=" + USER,
                        "--clear-groups",
                        "--",
                        "patroni",
                        settings.toString())
                .directory(this.folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
    }

    private Path log() {
        return folder.resolve("patroni.log");
    }

    /** Returns the log so far. */
    String output() throws IOException {
        return Files.readString(log());
    }

    /** Whether Patroni reports {@code role}, "primary" or "replica", for its server. */
    boolean hasRole(String role) throws InterruptedException {
        try {
            return http.send(
                                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + restPort + "/" + role))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the JDBC URL of the server. */
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres&password=of-this-test";
    }

    /** Kills Patroni and its server together, as a machine failure would. */
    void kill() throws IOException {
        List<ProcessHandle> all = process.descendants().toList();
        Path pidFile = folder.resolve("data/postmaster.pid"); // The server is not a child process of Patroni.
        if (Files.exists(pidFile)) {
            ProcessHandle.of(Long.parseLong(
                            Files.readAllLines(pidFile).getFirst().trim()))
                    .ifPresent(server -> {
                        List<ProcessHandle> workers = server.descendants().toList();
                        server.destroyForcibly();
                        workers.forEach(ProcessHandle::destroyForcibly);
                    });
        }
        process.destroyForcibly().onExit().join();
        all.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
