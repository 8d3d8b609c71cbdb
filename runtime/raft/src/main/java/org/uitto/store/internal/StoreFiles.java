package org.uitto.store.internal;

import java.util.List;

/**
 * The checkpoint folders of a node. A folder is a relative path such as {@code group/checkpoint}. Thread-safe. All methods may block, and
 * throw {@link StoreException}.
 */
public interface StoreFiles {
    /** Returns the sorted names of the files and folders in a folder; none if it does not exist. */
    List<String> list(String folder);

    /** Returns the size of a file in bytes, or -1 if it does not exist. */
    long size(String folder, String name);

    /** Reads exactly {@code length} bytes. A missing or shorter file is corrupt. */
    byte[] read(String folder, String name, long offset, int length);

    /** Appends to a file, which is created with its folder if necessary. */
    void append(String folder, String name, byte[] bytes);

    /** Adds a file of one folder to another, which is created if necessary, without copying it. */
    default void link(String fromFolder, String name, String toFolder) {
        link(fromFolder, name, toFolder, name);
    }

    /** Like {@link #link(String, String, String)}, under another name. */
    void link(String fromFolder, String name, String toFolder, String toName);

    /** Makes a folder and its files durable, if it exists. */
    void sync(String folder);

    /** Makes an existing folder and the names in it durable, but not the contents of its files. */
    void syncEntries(String folder);

    /** Deletes a file, or a folder with its contents, if it exists. */
    void delete(String path);

    /** Returns the free space, or {@link Long#MAX_VALUE} if it is unknown. */
    default long usableBytes() {
        return Long.MAX_VALUE;
    }
}
