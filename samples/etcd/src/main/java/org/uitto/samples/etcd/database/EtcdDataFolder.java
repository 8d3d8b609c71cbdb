package org.uitto.samples.etcd.database;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.uitto.tools.commandline.SettingsRefused;

/** Recognizes the data folder of a real etcd, which this server would otherwise open as an empty store. */
public final class EtcdDataFolder {
    private EtcdDataFolder() {}

    /**
     * Checks the place of a new store. An existing store is always accepted.
     *
     * @param journal the store's journal directory
     * @param folder a folder that the operator may mean as the store's data
     * @throws SettingsRefused if the store is new and {@code folder} holds etcd's data
     */
    public static void check(Path journal, Path folder) {
        boolean isEtcds =
                Stream.of("member/snap", "member/wal", "snap/db").anyMatch(part -> Files.exists(folder.resolve(part)));
        String[] files = journal.toFile().list((_, name) -> !name.equals("member"));
        if (isEtcds && (files == null || files.length == 0)) {
            throw new SettingsRefused(
                    folder.toAbsolutePath()
                            + " is a data folder of etcd, which this server cannot open. Nothing was changed."
                            + " Run \"etcdctl snapshot save FILE\" against etcd, then start this server with another data folder and --import-snapshot FILE.");
        }
    }
}
