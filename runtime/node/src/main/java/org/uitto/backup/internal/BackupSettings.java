package org.uitto.backup.internal;

import com.typesafe.config.Config;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of continuous backups, under {@code uitto.backup}. */
public record BackupSettings(String location, Duration interval, Duration retention) {
    public static final String LOCATION = "uitto.backup.location";
    public static final String RESTORE_FROM = "uitto.backup.restore-from";
    public static final String RESTORE_AT = "uitto.backup.restore-at";
    public static final String RESTORE_PARTIAL = "uitto.backup.restore-partial";
    public static final String WORK_DIRECTORY = "uitto.backup.work-directory";
    public static final String S3 = "s3://";

    /** The prefix of the objects that name a location's cluster. It sorts after all points, so that each listing includes them. */
    public static final String OWNER = "owner-";

    /** The name of a restore point's object. */
    public static final Pattern POINT =
            Pattern.compile("(\\d{10})-(\\d{10})-([0-9T.]{19}Z)-(\\d{1,9})-(\\d{1,18})\\.uitto");

    private static final Pattern BUCKET = Pattern.compile("s3://([A-Za-z0-9._-]{3,255})(/.*)?");

    /** Text that is a valid path, but whose author means something else. */
    private static final Pattern NO_FOLDER = Pattern.compile(String.join(
            "|",
            "(?si)off|on|no|yes|false|true|none|null|nil|undefined|disabled?|enabled?|auto|default|[01-]",
            "s3(/.*)?",
            "%\\w+%.*|<.*>.*|\\{\\{.*", // A variable or a template that was not filled in.
            "[^/\\\\]{2,}:.*", // A URL, or an export as in fstab or scp.
            File.separatorChar == '/' ? "\\w:.*|//[^/].*" : "(?!)", // A drive or a share of Windows.
            "(\\d+\\.){3}\\d+(/.*)?|([\\w-]+\\.)+[a-z]{2,}/.*|([\\w-]+\\.){2,}[a-z]{2,}")); // A host without a scheme.

    private static final Pattern INVISIBLE_END = Pattern.compile("^[\\p{Z}\\p{Cf}]|[\\p{Z}\\p{Cf}]$");

    private static final String FORMS =
            "A backup location must be s3://BUCKET/PREFIX, without credentials or an endpoint, or the path of a directory, such as /mnt/backups.";
    private static final long MARGIN_BYTES = 256 << 20;

    /** Returns the settings; empty if backups are off. */
    public static Optional<BackupSettings> of(Config config) {
        return Optional.of(config.getString(LOCATION))
                .filter(location -> !location.isBlank())
                .map(location -> new BackupSettings(
                        normalize(location),
                        config.getDuration("uitto.backup.interval"),
                        config.getDuration("uitto.backup.retention")));
    }

    /** Returns the time after which a new full backup is made. */
    public Duration fullInterval() {
        return Collections.min(List.of(Duration.ofDays(1), retention.dividedBy(4)));
    }

    /**
     * Returns when a full backup that was started at {@code time} and its increments have been deleted. The last increment and the deletion each
     * take an interval. A second full interval allows for the duration of that backup, and of the one that the deletion waits for.
     */
    public Instant expiryOf(Instant time) {
        return time.plus(retention).plus(fullInterval().plus(interval).multipliedBy(2));
    }

    /**
     * Returns the canonical form of a location.
     *
     * @throws IllegalArgumentException if it is invalid. The message does not repeat it, because it may contain credentials
     */
    public static String normalize(String location) {
        String text = location.strip();
        Matcher bucket = BUCKET.matcher(text);
        if (INVISIBLE_END.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "The backup location starts or ends with an invisible character, such as a byte order mark or a no-break space, and so names another place. Remove it.");
        } else if (bucket.matches()
                && !text.contains("@")
                && !text.contains("?")
                && text.indexOf("://", S3.length()) < 0) {
            return S3
                    + (text.substring(S3.length()) + "/").replaceAll("/+", "/").replaceFirst("/$", "");
        } else if (text.isEmpty() || text.startsWith("~") || text.contains("://")) {
            throw new IllegalArgumentException(FORMS);
        } else if (NO_FOLDER.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    FORMS
                            + " This one looks like a server, a switch or a placeholder, but would be a folder on this machine. Mount a share first, and name its mount point."
                            + " For no backups, leave it empty. If you mean a relative folder of that name, start it with \"./\".");
        }
        return Path.of(text).toAbsolutePath().normalize().toString();
    }

    /** Returns the directory for a backup before its upload, and after its download. */
    public static Path workDirectory(Config config) {
        String named = config.getString(WORK_DIRECTORY);
        return named.equals("auto")
                ? Path.of(Path.of(config.getString("uitto.journal.directory"))
                                .toAbsolutePath()
                                .normalize() + "-backup")
                : Path.of(named).toAbsolutePath();
    }

    /** Returns the free space that backups leave on a disk, so that the node's journal and disk store keep accepting writes. */
    public static long reserveBytes(Config config) {
        boolean usesDiskStore = config.getString("uitto.entities.store").equals("disk")
                || config.getObject("uitto.entities.store-by-type").unwrapped().containsValue("disk");
        return MARGIN_BYTES
                + config.getBytes("uitto.journal.segment-size")
                + config.getBytes(usesDiskStore ? "uitto.store.min-free-space" : "uitto.journal.reserve");
    }

    /** Fails unless the disk of {@code folder} has {@code bytes} free. */
    public static void requireFree(Path folder, long bytes) throws IOException {
        if (folder.toFile().getUsableSpace() < bytes) {
            throw new IOException("The disk of " + folder + " has less than " + (bytes >> 20)
                    + " MiB free, which the backup and the node's data need. Enlarge it, or choose another directory.");
        }
    }
}
