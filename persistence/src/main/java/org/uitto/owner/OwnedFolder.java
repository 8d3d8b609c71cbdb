package org.uitto.owner;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;

/**
 * Checks and records the owner of a folder. The file {@code identity} names the owner according to the settings as they
 * were loaded, because earlier releases rely on that. The file {@code owner} names the actual owner if that differs.
 */
@InternalApi
public final class OwnedFolder {
    private static final String IDENTITY = "identity";
    private static final String OWNER_LINE = "owner ";
    private static final String OWNER_FILE = "owner";
    /** A temporary file, which both the journal and the snapshot store delete when they open. */
    private static final String TEMPORARY_FILE = OWNER_FILE + ".preparing";

    private static final String DEFAULT_CLUSTER = "uitto";

    private final Path folder;
    private final DataOwner owner;
    private final Optional<String> identity;
    private final Optional<String> recordedOwner;

    private OwnedFolder(Path folder, DataOwner owner, Optional<String> identity, Optional<String> recordedOwner) {
        this.folder = folder;
        this.owner = owner;
        this.identity = identity;
        this.recordedOwner = recordedOwner;
    }

    /** Reads the recorded owner of {@code folder}, which need not exist yet. */
    public static OwnedFolder of(Path folder, DataOwner owner) throws IOException {
        Optional<String> identity = read(folder.resolve(IDENTITY))
                .flatMap(text ->
                        text.lines().filter(line -> line.startsWith(OWNER_LINE)).findFirst())
                .map(line -> line.substring(OWNER_LINE.length()));
        return new OwnedFolder(
                folder, owner, identity, read(folder.resolve(OWNER_FILE)).map(String::strip));
    }

    private static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the owner that the file {@code identity} names or will name. Use it to open the folder, unless
     * {@link #other} is present.
     */
    public String identity() {
        return owner.name().isEmpty()
                ? ""
                : identity.filter(named -> !named.isEmpty()).orElse(owner.asLoaded());
    }

    /** Returns the recorded owner if it is not the expected one. */
    public Optional<String> other() {
        Optional<String> named = recordedOwner.or(() -> identity).filter(name -> !name.isEmpty());
        return owner.name().isEmpty() || isAmbiguous()
                ? Optional.empty()
                : named.filter(name -> !name.equals(owner.name()));
    }

    /**
     * Returns whether the folder was written with settings that were resolved before the node was named, so that only
     * its contents can show the owner.
     */
    private boolean isAmbiguous() {
        return recordedOwner.isEmpty()
                && identity.filter(name ->
                                !name.equals(owner.name()) && (name.equals(owner.asLoaded()) || isUnnamedNode(name)))
                        .isPresent();
    }

    private boolean isUnnamedNode(String name) {
        return !owner.node().isEmpty() && (name.equals(owner.cluster() + "/") || name.equals(DEFAULT_CLUSTER + "/"));
    }

    /**
     * Records the owner of the open folder.
     *
     * @param persistenceIds the persistence ids stored in it
     * @return the actual owner, if the contents show that it is not the expected one
     */
    public Optional<String> claim(Collection<String> persistenceIds) throws IOException {
        if (recordedOwner.isPresent() || identity().equals(owner.name())) {
            return Optional.empty();
        }
        Optional<String> other = isAmbiguous() ? otherOwnerOf(persistenceIds) : Optional.empty();
        if (other.isEmpty()) {
            write();
        }
        return other;
    }

    private Optional<String> otherOwnerOf(Collection<String> persistenceIds) {
        if (owner.node().isEmpty() || persistenceIds.isEmpty()) {
            return Optional.empty();
        }
        Collection<String> logs =
                persistenceIds.stream().filter(id -> id.startsWith("uitto/")).toList();
        if (logs.isEmpty()) {
            return identity.filter(name -> !name.equals(owner.asLoaded()));
        }
        return logs.stream().anyMatch(id -> nodeIn(id).equals(owner.node()))
                ? Optional.empty()
                : Optional.of("node " + nodeIn(logs.iterator().next()));
    }

    /** The persistence ids of Raft logs end with the node id. */
    private static String nodeIn(String persistenceId) {
        return persistenceId.substring(persistenceId.lastIndexOf('/') + 1);
    }

    private void write() throws IOException {
        Path temporary = folder.resolve(TEMPORARY_FILE);
        Files.writeString(temporary, owner.name() + "\n");
        force(temporary, StandardOpenOption.WRITE);
        Files.move(temporary, folder.resolve(OWNER_FILE), StandardCopyOption.ATOMIC_MOVE);
        force(folder, StandardOpenOption.READ);
    }

    private static void force(Path path, StandardOpenOption option) throws IOException {
        try (FileChannel channel = FileChannel.open(path, option)) {
            channel.force(true);
        }
    }
}
