package io.lynse.node.app;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Definition;
import io.lynse.config.definition.HostPort;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.AllSettings;
import io.lynse.config.settings.ClusterBlock;
import io.lynse.config.settings.ShardSettings;
import io.lynse.http.app.KeyWarnings;
import io.lynse.shard.app.MemberSettingsFactory;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The parts of {@code lynse server --check} that a normal start does not share. */
final class ConfigCheck {

    /** The flags that {@code listen} covers. */
    private static final Set<String> LISTEN_FLAGS = Set.of("--host", "--port");

    private ConfigCheck() {}

    /**
     * Validates the properties that a start validates only inside Spring.
     *
     * @return the warning about an open port that the start would log
     * @throws SettingsException if a property is invalid
     */
    static Optional<String> checkProperties(ServeOptions serve) {
        var environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("lynse", serve.springProperties()));
        Binder binder = Binder.get(environment);
        for (Class<? extends Record> type : AllSettings.GROUPS) {
            var bound = type.getAnnotation(ConfigurationProperties.class);
            if (bound == null
                    || Definition.of(type).stream()
                            .noneMatch(setting -> setting.appliesTo(Service.NODE))) continue;
            try {
                if (binder.bindOrCreate(bound.value(), type) instanceof ShardSettings shard) {
                    var _ = new MemberSettingsFactory(shard);
                }
            } catch (IllegalArgumentException invalid) {
                throw new SettingsException(bound.value() + ": " + invalid.getMessage());
            } catch (BindException invalid) {
                throw new SettingsException(
                        invalid.getName()
                                + ": "
                                + NestedExceptionUtils.getMostSpecificCause(invalid).getMessage());
            }
        }
        return KeyWarnings.warning(environment);
    }

    /**
     * Checks the data directory without creating it.
     *
     * @return a warning, because the service may run as another user than the check
     * @throws SettingsException if a file is in the way
     */
    static Optional<String> checkDataDirectory(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) existing = Objects.requireNonNull(existing.getParent());
        if (!Files.isDirectory(existing)) {
            throw new SettingsException(
                    "data_dir: " + existing + " is a file; specify a directory");
        }
        return Files.isWritable(existing)
                ? Optional.empty()
                : Optional.of("data_dir: this user cannot write to " + existing);
    }

    /** Returns one line for each setting: by its key if it has one, and otherwise by its flag. */
    static List<String> effectiveSettings(
            HostPort listen, @Nullable ClusterBlock cluster, ServeOptions serve) {
        var lines = new ArrayList<String>();
        lines.add("listen: " + listen);
        if (cluster == null) {
            lines.add("cluster: none (a standalone node)");
        } else {
            cluster.byKey().forEach((key, value) -> lines.add(key + ": " + text(value)));
        }
        var flags = new ArrayList<String>();
        serve.printableValues()
                .forEach((setting, value) -> {
                    String flag = setting.flags().getFirst();
                    if (LISTEN_FLAGS.contains(flag) || ServerMain.ServerFlags.HIDDEN.contains(flag))
                        return;
                    String key = flag.equals("--data-dir") ? "data_dir" : setting.yamlKey();
                    if (key != null) lines.add(key + ": " + text(value));
                    else flags.add(flag + ": " + text(value));
                });
        lines.addAll(flags);
        return lines;
    }

    private static String text(String value) {
        return value.isEmpty() ? "(not set)" : value;
    }
}
