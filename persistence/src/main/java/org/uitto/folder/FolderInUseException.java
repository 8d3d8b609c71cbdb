package org.uitto.folder;

import java.nio.file.Path;
import java.util.Optional;

/** Thrown when a folder is locked by another process, or by another user in this process. */
public final class FolderInUseException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String setting;

    private FolderInUseException(String holder, String setting) {
        super("in use by " + holder);
        this.setting = setting;
    }

    static FolderInUseException byThisProcess(String setting) {
        return new FolderInUseException(
                "this process, pid " + ProcessHandle.current().pid(), setting);
    }

    static FolderInUseException byAnotherProcess(Optional<Long> pid) {
        return new FolderInUseException(
                "another process" + pid.map(number -> ", pid " + number).orElse(""), "");
    }

    /**
     * Returns the setting for which this process already holds the folder; empty if another process holds it or the
     * setting is unknown.
     */
    public String setting() {
        return setting;
    }

    /**
     * Returns an error message with the remedy.
     *
     * @param what the contents of the folder, such as "journal"
     * @param wanted the setting that names the folder for the caller
     */
    public String sentence(String what, Path folder, String wanted) {
        if (!setting.isEmpty() && !setting.equals(wanted)) {
            return "`" + wanted + "` and `" + setting + "` name the same folder, " + folder + ", which is "
                    + getMessage() + ". Each needs a folder of its own: change one of the two settings.";
        }
        return "The " + what + " in " + folder + " is " + getMessage()
                + ". A folder cannot be shared: stop the other one, or set `" + wanted + "` to a different folder.";
    }
}
