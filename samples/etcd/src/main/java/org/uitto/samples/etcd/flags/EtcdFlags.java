package org.uitto.samples.etcd.flags;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The flags and {@code ETCD_*} variables that an operator brings from etcd. Each takes effect, is refused, or is reported as having no
 * effect. A flag takes precedence over a variable.
 */
public final class EtcdFlags {
    private static final Pattern FLAG = Pattern.compile("--?([a-z][a-z0-9-]+)(?:=(.*))?", Pattern.DOTALL);
    private static final String VARIABLE_PREFIX = "ETCD_";

    /** The variables that Kubernetes and Docker set for a service named etcd, and those of etcd's own start-up. */
    private static final Pattern UNRELATED =
            Pattern.compile("ETCD_(\\w+_)?(SERVICE_\\w+|PORT(_\\d+_\\w+)?)|ETCD_UNSUPPORTED_ARCH");

    /** The largest {@code uitto-etcd.store-bytes} that fits with the default history. */
    private static final long MAX_QUOTA_BYTES = 1900L * 1024 * 1024;

    private final Map<String, FlagValue> flags = new TreeMap<>();
    private final List<String> otherArguments = new ArrayList<>();
    private final List<String> unknownVariables = new ArrayList<>();

    /** Separates etcd's flags from the other arguments. Values are checked by {@link #applyTo}. */
    public EtcdFlags(List<String> arguments, Map<String, String> environment) {
        new TreeMap<>(environment).forEach((variable, text) -> {
            if (variable.startsWith(VARIABLE_PREFIX)
                    && !text.isEmpty()
                    && !UNRELATED.matcher(variable).matches()) {
                String name = stable(variable.substring(VARIABLE_PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-'));
                if (EtcdFlag.isKnown(name)) {
                    flags.put(name, new FlagValue(variable, text));
                } else {
                    unknownVariables.add(variable);
                }
            }
        });
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            Matcher flag = FLAG.matcher(argument);
            String name = flag.matches() ? stable(flag.group(1)) : "";
            boolean needsNext = EtcdFlag.isKnown(name) && flag.group(2) == null && !EtcdFlag.BOOLEAN.contains(name);
            if (!EtcdFlag.isKnown(name) || (needsNext && !rest.hasNext())) {
                otherArguments.add(argument);
                continue;
            }
            String text = needsNext ? rest.next() : Objects.requireNonNullElse(flag.group(2), "true");
            flags.put(name, new FlagValue("--" + flag.group(1), text));
        }
        flags.values().removeIf(value -> value.text().isEmpty());
    }

    /** etcd drops this prefix when a flag becomes stable. */
    private static String stable(String name) {
        return name.replaceFirst("^experimental-", "");
    }

    /**
     * Returns the arguments for the command's own parser.
     *
     * @param hasClusterEnvironment whether the environment describes a node of a cluster
     */
    public List<String> arguments(boolean hasClusterEnvironment) {
        List<String> all = new ArrayList<>(otherArguments);
        boolean isSingle = !has("--config") && (has("--data") || !hasClusterEnvironment);
        EtcdFlag.OPTIONS.forEach((name, option) -> {
            if (isSingle || !option.equals("--data")) {
                flag(name).ifPresent(value -> addUnlessGiven(all, option, value.text()));
            }
        });
        try {
            flag("listen-client-urls").map(urls -> urls.addresses().getFirst()).ifPresent(first -> {
                addUnlessGiven(all, "--host", first.host());
                addUnlessGiven(all, "--port", String.valueOf(first.port()));
            });
        } catch (SettingsRefused _) {
            return all; // applyTo reports it.
        }
        return all;
    }

    private void addUnlessGiven(List<String> arguments, String option, String value) {
        if (!has(option)) {
            arguments.add(option + "=" + value);
        }
    }

    private boolean has(String option) {
        return otherArguments.stream().anyMatch(each -> each.equals(option) || each.startsWith(option + "="));
    }

    private Optional<FlagValue> flag(String name) {
        return Optional.ofNullable(flags.get(name));
    }

    /** Returns the folder in which etcd would keep its data, unless a data folder was given. */
    public Optional<Path> defaultEtcdFolder() {
        return has("--data") || flags.containsKey("data-dir")
                ? Optional.empty()
                : Optional.of(Path.of(flag("name").map(FlagValue::text).orElse("default") + ".etcd"));
    }

    /**
     * Returns {@code settings} with the flags applied.
     *
     * @param isSingle whether the node runs alone, without a cluster configuration
     * @param warnings receives a sentence about each flag that has no effect or a reduced one
     * @throws SettingsRefused if a flag is invalid, or demands something that this server does not do
     */
    public Config applyTo(Config settings, boolean isSingle, Consumer<String> warnings) {
        Translation translation = new Translation(settings, isSingle, warnings);
        flag("name").ifPresent(translation::name);
        List<String> withoutEffect = new ArrayList<>();
        flags.forEach((name, value) -> {
            if (!translation.apply(name, value)) {
                withoutEffect.add(value.source());
            }
        });
        if (!withoutEffect.isEmpty()) {
            warnings.accept(
                    "these settings of etcd have no effect on this server: " + String.join(", ", withoutEffect) + ".");
        }
        if (!unknownVariables.isEmpty()) {
            warnings.accept("these environment variables are unknown and ignored: "
                    + String.join(", ", unknownVariables) + ".");
        }
        return translation.settings;
    }

    private final class Translation {
        private final boolean isSingle;
        private final Consumer<String> warnings;
        private Config settings;

        Translation(Config settings, boolean isSingle, Consumer<String> warnings) {
            this.settings = settings;
            this.isSingle = isSingle;
            this.warnings = warnings;
        }

        /** Returns whether the flag has an effect. */
        boolean apply(String name, FlagValue value) {
            String remedy = EtcdFlag.REFUSED.get(name);
            if (remedy != null && !isOff(name, value)) {
                throw value.refusal("is not supported. " + remedy);
            } else if (!isSingle && (EtcdFlag.PEER.contains(name) || name.equals("initial-cluster"))) {
                throw value.refusal("is not supported. " + EtcdFlag.USE_CONFIG);
            } else if (EtcdFlag.SETTINGS.containsKey(name)) {
                set("uitto-etcd." + EtcdFlag.SETTINGS.get(name), value, value.number());
            }
            switch (name) {
                case "data-dir" ->
                    require(
                            isSingle,
                            value,
                            "is only for a single node. In a cluster, set uitto.journal.directory and uitto.snapshot-store.directory.");
                case "listen-client-urls" -> listen(value);
                case "listen-metrics-urls" -> {
                    require(
                            !value.text().contains("https://"),
                            value,
                            "must have http URLs. The client port serves the same endpoints with TLS.");
                    set(
                            "uitto-etcd.metrics-addresses",
                            value,
                            value.addresses().stream().map(Contact::toString).toList());
                }
                case "advertise-client-urls" -> advertise(value);
                case "initial-cluster" ->
                    require(
                            Stream.of(value.text().split(",", -1))
                                            .map(member -> member.replaceFirst("=.*", ""))
                                            .distinct()
                                            .count()
                                    == 1,
                            value,
                            "names several members, but this would start a single node. " + EtcdFlag.USE_CONFIG);
                case "initial-cluster-state" ->
                    require(
                            value.text().equals("new"),
                            value,
                            "must be \"new\". To add a node to a cluster, use the command \"members\".");
                case "client-cert-auth" -> set("uitto-etcd.auth.client-cert-auth", value, value.isTrue());
                case "auth-token" ->
                    require(
                            value.text().equals("simple"),
                            value,
                            "must be \"simple\". Tokens are always signed, and valid on every node.");
                case "auth-token-ttl" -> set("uitto-etcd.auth.token-ttl", value, value.number() + "s");
                case "quota-backend-bytes" -> quota(value);
                case "max-request-bytes" -> warnOfRequestLimit(value);
                case "auto-compaction-retention" -> retention(value);
                case "watch-progress-notify-interval" ->
                    set("uitto-etcd.progress-interval", value, value.millis() + "ms");
                case "heartbeat-interval" -> set("uitto.raft.heartbeat-interval", value, value.number() + "ms");
                case "election-timeout" -> { // etcd also waits for up to twice the timeout.
                    set("uitto.raft.election-timeout.min", value, value.number() + "ms");
                    set("uitto.raft.election-timeout.max", value, 2 * value.number() + "ms");
                }
                default -> {}
            }
            return !EtcdFlag.PEER.contains(name) && !EtcdFlag.WITHOUT_EFFECT.contains(name);
        }

        private static boolean isOff(String name, FlagValue value) {
            return EtcdFlag.BOOLEAN.contains(name)
                    ? !value.isTrue()
                    : name.equals("proxy") && value.text().equals("off");
        }

        void name(FlagValue name) {
            String configured = settings.getString("uitto.node");
            if (!isSingle) {
                require(
                        name.text().equals(configured),
                        name,
                        "must be the name of the configured node, " + configured + ".");
                return;
            }
            set("uitto.node", name, name.text());
            set(
                    "uitto.members",
                    name,
                    Map.of(name.text(), settings.getString(ConfigUtil.joinPath("uitto", "members", configured))));
        }

        private void listen(FlagValue urls) {
            List<String> addresses =
                    urls.addresses().stream().map(Contact::toString).toList();
            urls.checkScheme(usesTls());
            set("uitto-etcd.more-listen-addresses", urls, addresses.subList(1, addresses.size()));
        }

        private void advertise(FlagValue urls) {
            List<Contact> addresses = urls.addresses();
            urls.checkScheme(usesTls());
            set("uitto-etcd.advertised-address", urls, addresses.getFirst().toString());
            if (addresses.size() > 1) {
                warnings.accept("the member list has only the first URL of " + urls.source() + ".");
            }
        }

        private boolean usesTls() {
            return !settings.getString("uitto-etcd.tls.cert-file").isEmpty();
        }

        private void quota(FlagValue quota) {
            if (quota.number() > MAX_QUOTA_BYTES) {
                warnings.accept(quota.source() + " is reduced to " + MAX_QUOTA_BYTES
                        + " bytes, the largest size of this store.");
            }
            if (quota.number() > 0) { // 0 means the default.
                set("uitto-etcd.store-bytes", quota, Math.min(quota.number(), MAX_QUOTA_BYTES));
            }
        }

        private void warnOfRequestLimit(FlagValue limit) {
            long max = ConfigFactory.parseResources("etcd-node.conf").getBytes("uitto.proxy.max-command-bytes");
            if (limit.number() > max) {
                warnings.accept(
                        limit.source() + " is reduced to " + max + " bytes, the largest request of this server.");
            }
        }

        private void retention(FlagValue retention) {
            if (retention.text().equals("0")) {
                warnings.accept(
                        retention.source() + " 0 does not turn automatic compaction off: uitto-etcd.history applies.");
                return;
            }
            require(
                    flag("auto-compaction-mode")
                            .filter(mode -> mode.text().equals("revision"))
                            .isPresent(),
                    retention,
                    "is supported only with --auto-compaction-mode=revision. Without these two flags, uitto-etcd.history limits the history by revisions and size.");
            set("uitto-etcd.history.revisions", retention, retention.number());
        }

        /** The source appears in the error if the value is out of range. */
        private void set(String path, FlagValue source, Object value) {
            settings = settings.withValue(path, ConfigValueFactory.fromAnyRef(value, source.source()));
        }

        private static void require(boolean condition, FlagValue value, String otherwise) {
            if (!condition) {
                throw value.refusal(otherwise);
            }
        }
    }
}
