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
 * A folder that is to be one owner's. The file {@code identity} in it names the owner as the settings did when they were loaded,
 * for earlier versions go by that; the file {@code owner} names the true one where that is another.
 */
@InternalApi
public final class OwnedFolder {
    private static final String IDENTITY = "identity";
    private static final String OWNER_LINE = "owner ";
    private static final String NOTE = "owner";
    /** What both the journal and the snapshot store remove when they open. */
    private static final String ASIDE = NOTE + ".preparing";

    private static final String DEFAULT_CLUSTER = "uitto";

    private final Path folder;
    private final DataOwner owner;
    private final Optional<String> identity;
    private final Optional<String> note;

    private OwnedFolder(Path folder, DataOwner owner, Optional<String> identity, Optional<String> note) {
        this.folder = folder;
        this.owner = owner;
        this.identity = identity;
        this.note = note;
    }

    /** What is noted in {@code folder}, which need not be there yet. */
    public static OwnedFolder of(Path folder, DataOwner owner) throws IOException {
        Optional<String> identity = read(folder.resolve(IDENTITY))
                .flatMap(text ->
                        text.lines().filter(line -> line.startsWith(OWNER_LINE)).findFirst())
                .map(line -> line.substring(OWNER_LINE.length()));
        return new OwnedFolder(
                folder, owner, identity, read(folder.resolve(NOTE)).map(String::strip));
    }

    private static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** What the file {@code identity} says, or is to say: the owner to open the folder with, unless {@link #other} is there. */
    public String identity() {
        return owner.name().isEmpty()
                ? ""
                : identity.filter(named -> !named.isEmpty()).orElse(owner.asLoaded());
    }

    /** Whose the folder is, if it is another's. */
    public Optional<String> other() {
        Optional<String> named = note.or(() -> identity).filter(name -> !name.isEmpty());
        return owner.name().isEmpty() || isUndecided()
                ? Optional.empty()
                : named.filter(name -> !name.equals(owner.name()));
    }

    /**
     * Whether the settings of the one who wrote the folder were put together before a node was named, so that only what is in it
     * can tell whose it is.
     */
    private boolean isUndecided() {
        return note.isEmpty()
                && identity.filter(name -> !name.equals(owner.name())
                                && (name.equals(owner.asLoaded()) || isOfANodeWithoutName(name)))
                        .isPresent();
    }

    private boolean isOfANodeWithoutName(String name) {
        return !owner.node().isEmpty() && (name.equals(owner.cluster() + "/") || name.equals(DEFAULT_CLUSTER + "/"));
    }

    /**
     * Notes whose the folder is, once it is open.
     *
     * @param persistenceIds of what is stored in it
     * @return whose the folder is, if what is in it shows that it is another's
     */
    public Optional<String> claim(Collection<String> persistenceIds) throws IOException {
        if (note.isPresent() || identity().equals(owner.name())) {
            return Optional.empty();
        }
        Optional<String> other = isUndecided() ? otherBy(persistenceIds) : Optional.empty();
        if (other.isEmpty()) {
            write();
        }
        return other;
    }

    private Optional<String> otherBy(Collection<String> persistenceIds) {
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

    /** The persistence ids of Raft's logs end with the node. */
    private static String nodeIn(String persistenceId) {
        return persistenceId.substring(persistenceId.lastIndexOf('/') + 1);
    }

    private void write() throws IOException {
        Path aside = folder.resolve(ASIDE);
        Files.writeString(aside, owner.name() + "\n");
        force(aside, StandardOpenOption.WRITE);
        Files.move(aside, folder.resolve(NOTE), StandardCopyOption.ATOMIC_MOVE);
        force(folder, StandardOpenOption.READ);
    }

    private static void force(Path path, StandardOpenOption option) throws IOException {
        try (FileChannel channel = FileChannel.open(path, option)) {
            channel.force(true);
        }
    }
}
