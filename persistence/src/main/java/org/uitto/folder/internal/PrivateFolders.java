package org.uitto.folder.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Creates folders that only their owner can enter, whatever the umask. This also protects the files in them. */
public final class PrivateFolders {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    private static final int STICKY_BIT = 0x200;
    private static final String ROOT = "root";

    private PrivateFolders() {}

    /** Creates {@code folder} and its parents with mode 700, and returns it. Existing folders stay as they are. */
    public static Path create(Path folder) throws IOException {
        return hasModes(folder)
                ? Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(OWNER_ONLY))
                : Files.createDirectories(folder);
    }

    /**
     * Removes the permissions of the group and of others from an existing folder. Leaves a folder as it is if it is not
     * Uitto's to change: one of another account, such as the root of a volume; a shared one, such as {@code /tmp}; and one
     * that contains the working directory.
     */
    public static void restrict(Path folder) {
        try {
            if (hasModes(folder) && isOwn(folder)) {
                Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(folder);
                if (permissions.retainAll(OWNER_ONLY)) {
                    Files.setPosixFilePermissions(folder, permissions);
                }
            }
        } catch (IOException _) {
            // The folder is missing or belongs to another account, or the mount determines its mode.
        }
    }

    private static boolean isOwn(Path folder) throws IOException {
        // The operating system refuses the change to every other account but root.
        boolean isForeign = ROOT.equals(System.getProperty("user.name"))
                && !Files.getOwner(folder).getName().equals(ROOT);
        return !isForeign
                && ((int) Files.getAttribute(folder, "unix:mode") & STICKY_BIT) == 0
                && !folder.getFileSystem().getPath("").toRealPath().startsWith(folder.toRealPath());
    }

    private static boolean hasModes(Path folder) {
        return folder.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
