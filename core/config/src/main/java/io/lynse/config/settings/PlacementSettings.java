package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The settings that decide where replicas are placed, and when they are replaced. */
@SettingGroup(topic = "placement", services = Service.NODE)
@ConfigurationProperties("lynse")
public record PlacementSettings(
        @Env("LYNSE_MACHINE")
                @Setting(
                        services = {Service.SHARD, Service.NODE},
                        label = "NAME",
                        defaultText = "the host name, on Linux",
                        help =
                                "The [machine](../operations/equal-nodes.md#machines) on which this"
                                    + " node runs. Set it in a container. The Helm chart sets it.")
                @Nullable String machine,
        @Env("LYNSE_REPLACE_AFTER")
                @Setting(
                        min = 5_000,
                        help =
                                "How long an equal node may be down before its replicas are"
                                        + " [rebuilt on other"
                                        + " nodes](../operations/equal-nodes.md#restart-a-node)."
                                        + " Failover does not wait.")
                @DefaultValue("10m")
                Duration replaceAfter,
        @Env("LYNSE_REPLACE_STOPPED_AFTER")
                @Setting(
                        min = 5_000,
                        help =
                                "The wait after a clean stop, if it is longer than"
                                        + " `--replace-after`.")
                @DefaultValue("30m")
                Duration replaceStoppedAfter) {

    /** Unlike the JDK's lookup of the local host, reading this file never waits for DNS. */
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    public PlacementSettings {
        Definition.checkAll(PlacementSettings.class, machine, replaceAfter, replaceStoppedAfter);
    }

    /** Returns the name of this node's machine, or an empty string if it is unknown. */
    public String resolveMachine() {
        if (machine != null && !machine.isBlank()) return machine.strip();
        try {
            String name = Files.readAllLines(HOST_NAME).stream().findFirst().orElse("");
            // Unrelated machines share this default name.
            return name.startsWith("localhost") ? "" : name;
        } catch (IOException notLinux) {
            return "";
        }
    }

    /** Returns how long a node may be down before its replicas are replaced. */
    public Duration replacementWait(boolean stoppedCleanly) {
        return stoppedCleanly && replaceStoppedAfter.compareTo(replaceAfter) > 0
                ? replaceStoppedAfter
                : replaceAfter;
    }
}
