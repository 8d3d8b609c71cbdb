package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.access.internal.SecurityConfigCheck;
import org.uitto.embedded.EmbeddedStores;
import org.uitto.node.Members;
import org.uitto.replicated.internal.idempotency.GroupKeys;
import org.uitto.replicated.internal.messaging.MessageSettings;
import org.uitto.settings.Finding;
import org.uitto.settings.SettingsReview;
import org.uitto.store.internal.Stores;
import org.uitto.tls.OperatorKeys;
import org.uitto.tls.TlsReview;

/** Checks the configuration as a whole at startup. {@link UittoSettings} validates the individual values. */
public final class StartupCheck {
    private static final String PROVIDER = "pekko.actor.provider";
    private static final String ARTERY = "pekko.remote.artery.enabled";
    private static final String UNTRUSTED = "pekko.remote.artery.untrusted-mode";
    private static final String TRUSTED_PATHS = "pekko.remote.artery.trusted-selection-paths";

    private static final List<String> DISPATCHERS = List.of(
            "uitto.raft.dispatcher",
            "uitto.replica.dispatcher",
            "uitto.journal.plugin-dispatcher",
            "uitto.journal.replay-dispatcher",
            "uitto.snapshot-store.plugin-dispatcher",
            "uitto.snapshot-store.io-dispatcher");

    private static final Set<String> NAME_REQUIRED =
            Set.of("uitto.journal.replay-dispatcher", "uitto.snapshot-store.io-dispatcher");

    private StartupCheck() {}

    /**
     * Rejects settings that cannot work or would not do what they appear to, and warns about questionable ones.
     *
     * @throws SettingException if a setting is rejected
     * @throws org.apache.pekko.ConfigurationException if the embedded journal or snapshot store cannot be opened with
     *     these settings
     */
    public static void run(ActorSystem<?> system, UittoSettings settings) {
        Config config = system.settings().config();
        checkRemoting(config, settings);
        checkDispatchers(system);
        MessageSettings.of(config);
        UittoSettings.duration(config, GroupKeys.EXPIRY_SETTING);
        UittoSettings.duration(config, "uitto.metrics.interval");
        Config defaults = SettingsReview.defaults(system.dynamicAccess().classLoader());
        List<Finding> findings = new ArrayList<>(SettingsReview.of(config, defaults));
        findings.addAll(TlsReview.of(Adapter.toClassic(system)));
        MessageSizes.review(config).ifPresent(findings::add);
        MessageSizes.reviewChunking(config).ifPresent(findings::add);
        if (!settings.contacts().isEmpty()) {
            findings.addAll(SecurityConfigCheck.of(config));
        }
        throwIfRejected(config, findings); // The next check reads a setting that must be valid.
        RetentionCheck.requireUnit(config, GroupKeys.EXPIRY_SETTING);
        TlsReview.ofOperators(config).ifPresent(findings::add);
        throwIfRejected(config, findings);
        for (Finding finding : findings) {
            system.log()
                    .warn(
                            "{}",
                            SettingException.at(config, finding.path(), finding.text())
                                    .getMessage());
        }
        if (settings.node().isPresent()) {
            PersistencePluginStarter.requireFsync(config);
            DataDirectoryCheck.run(config);
            EmbeddedStores.check(config);
            BackupSettingsCheck.run(config);
            if (settings.repair().isEnabled() && config.getBoolean(OperatorKeys.REQUIRED)) {
                requireOperatorCertificate(config);
            }
            if (Stores.get(system).isAnyOnDisk()) {
                Stores.get(system).provider();
            }
        }
    }

    private static void requireOperatorCertificate(Config config) {
        new OperatorKeys(config).obstacle().ifPresent(reason -> {
            throw SettingException.at(
                    config,
                    RepairSettings.ENABLED,
                    "this node would change members, which needs an operator's certificate, but " + reason
                            + ". Create one with \"config/make-certificates --operator --renew tls "
                            + config.getString("uitto.node") + "\"; see docs/operate/security.md.");
        });
    }

    private static void throwIfRejected(Config config, List<Finding> findings) {
        for (Finding finding : findings) {
            if (finding.isRefused()) {
                throw SettingException.at(config, finding.path(), finding.text());
            }
        }
    }

    private static void checkDispatchers(ActorSystem<?> system) {
        Config config = system.settings().config();
        for (String path : DISPATCHERS) {
            String name = config.getString(path);
            boolean exists = name.isEmpty()
                    ? !NAME_REQUIRED.contains(path) // For the others, empty means Pekko's default.
                    : Adapter.toClassic(system).dispatchers().hasDispatcher(name);
            if (!exists) {
                throw SettingException.at(
                        config,
                        path,
                        "there is no dispatcher \"" + name + "\". Specify the path of a dispatcher configuration, such"
                                + " as \"pekko.actor.default-dispatcher\".");
            }
        }
    }

    private static void checkRemoting(Config config, UittoSettings settings) {
        UittoSettings.duration(config, "uitto.remoting.dead-connection-timeout");
        if (settings.contacts().isEmpty()) {
            return;
        }
        UittoSettings.duration(config, "uitto.remoting.first-message-within");
        UittoSettings.count(config, "uitto.remoting.max-connections");
        if (config.getString(PROVIDER).equals("local")) {
            throw SettingException.at(
                    config,
                    PROVIDER,
                    "members are reached over Pekko remoting. Set it to \"remote\", or to \"cluster\" if you use Pekko"
                            + " Cluster; config/client.conf has all that a client needs.");
        }
        if (!config.getBoolean(ARTERY)) {
            throw SettingException.at(config, ARTERY, "members communicate only over Artery. Set it to on.");
        }
        boolean isAddressedByOthers =
                settings.node().isPresent() && settings.members().contacts().size() != 1;
        if (isAddressedByOthers
                && config.getBoolean(UNTRUSTED)
                && !config.getStringList(TRUSTED_PATHS).contains("/system/" + Members.HUB)) {
            throw SettingException.at(
                    config,
                    UNTRUSTED,
                    "in untrusted mode Pekko drops the messages that members and clients send to this node. Set it to off, and"
                            + " authenticate connections with TLS certificates instead: see docs/operate/security.md.");
        }
    }
}
