package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.uitto.settings.internal.ConfigFiles;

/**
 * The settings of a deployment, such as the Helm chart, which override every setting of the application. An image often contains a
 * developer's settings, with which a node would take another identity, or store its data outside its volume.
 */
final class DeploymentSettings {
    /** The environment variable that names the file. It is no setting, so that no setting can override it. */
    static final String VARIABLE = "UITTO_DEPLOYMENT_FILE";

    private static final String BACKUP_LOCATION = "uitto.backup.location";
    private static final String IS_APPLIED = "uitto.as-loaded.deployment";

    /** The settings that would override the file's address and data directory, with their defaults. */
    private static final String DEFAULTS = """
            pekko.remote.artery { canonical.hostname = "<getHostAddress>", canonical.port = 17355, bind.port = "" }
            uitto {
              journal.directory = ${uitto.data-directory}"/journal"
              snapshot-store.directory = ${uitto.data-directory}"/snapshots"
              store.directory = auto
              backup.work-directory = auto
              log { journal = "uitto.journal", snapshot-store = "uitto.snapshot-store" }
              as-loaded.deployment = on
            }
            """;

    private DeploymentSettings() {}

    /**
     * Returns {@code application} with the settings of {@code file}. A second call changes nothing.
     *
     * @throws ConfigurationException if the file is invalid, or the node would leave existing data behind, or may lose its backups
     */
    static Config apply(File file, Config application) {
        if (application.hasPath(IS_APPLIED)) {
            return application;
        }
        ConfigParseOptions options = ConfigParseOptions.defaults();
        Config deployed;
        try {
            deployed = ConfigFiles.parse(file)
                    .withFallback(ConfigFactory.parseString(
                            DEFAULTS, options.setOriginDescription(NodeConfig.DERIVED + file)))
                    .withFallback(application)
                    .resolve();
        } catch (ConfigException e) {
            throw new ConfigurationException("Correct the file that " + VARIABLE + " names: " + e.getMessage(), e);
        }
        String remedy =
                " To keep it, repeat this setting in " + file + " (with the Helm chart: in the value \"settings\").";
        for (String plugin : List.of("uitto.log.journal", "uitto.log.snapshot-store")) {
            if (!application.getString(plugin).equals(deployed.getString(plugin))
                    && deployed.getValue(plugin).origin().description().startsWith(NodeConfig.DERIVED)) {
                throw refusal(
                        application, plugin, "this plugin may store the node's data outside its volume." + remedy);
            }
        }
        for (String folder :
                List.of("uitto.journal.directory", "uitto.snapshot-store.directory", "uitto.store.directory")) {
            String target = deployed.getString(folder).equals("auto") ? "its default" : deployed.getString(folder);
            if (application.hasPath(folder)
                    && hasFiles(application.getString(folder))
                    && !hasFiles(deployed.getString(folder))) {
                throw refusal(
                        application,
                        folder,
                        "this folder has data, but the deployment uses " + target
                                + ". Remove the folder if it is part of the image." + remedy);
            }
        }
        if (hasOwnBackupDirectory(application, deployed, file)) {
            throw refusal(
                    application,
                    BACKUP_LOCATION,
                    "this directory may be lost with the node. Name a shared location in the deployment (with the Helm chart: in the value \"backup.location\")."
                            + remedy);
        }
        return deployed;
    }

    /** Returns whether backups would go to a directory that the deployment does not name. A URL is checked later, without printing it. */
    private static boolean hasOwnBackupDirectory(Config application, Config deployed, File file) {
        String location = application.hasPath(BACKUP_LOCATION) ? application.getString(BACKUP_LOCATION) : "";
        return !location.isBlank()
                && !location.contains("://")
                && !deployed.getValue(BACKUP_LOCATION).origin().description().contains(file.toString());
    }

    private static boolean hasFiles(String folder) {
        String[] names = new File(folder).list();
        return names != null && names.length > 0;
    }

    private static ConfigurationException refusal(Config application, String path, String problem) {
        return new ConfigurationException(path + " = \"" + application.getString(path) + "\" ("
                + application.getValue(path).origin().description() + "): " + problem);
    }
}
