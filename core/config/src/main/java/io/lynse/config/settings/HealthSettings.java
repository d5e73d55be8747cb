package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.time.Duration;

/** The settings of failure detection. */
@SettingGroup(
        topic = "coordinator",
        services = {Service.COORDINATOR, Service.NODE})
@ConfigurationProperties("lynse.health")
public record HealthSettings(
        @Env("LYNSE_HEALTH_INTERVAL_SECS")
                @Setting(
                        lenient = true,
                        syntax = Syntax.SECONDS,
                        min = 1,
                        help =
                                "Interval between health probes of a node, and the timeout of one"
                                        + " probe.")
                @DefaultValue("1s")
                Duration interval,
        @Env("LYNSE_HEALTH_FAILURES")
                @Setting(
                        lenient = true,
                        min = 1,
                        help = "Number of consecutive failed probes that marks a node unhealthy.")
                @DefaultValue("3")
                int failures,
        @Env("LYNSE_HEALTH_FAST_FAILOVER")
                @Setting(
                        lenient = true,
                        help =
                                "Probes a node before the next interval if it refuses connections"
                                        + " or if requests to it fail. Takes `true` or `false`.")
                @DefaultValue("true")
                boolean fastFailover,
        @Env("LYNSE_REQUIRE_WITNESS")
                @Setting(
                        lenient = true,
                        help =
                                "Promotes a restarted member only after another in-sync member"
                                    + " confirms that its log is current. Takes `true` or `false`."
                                    + " With `false`, a primary [restored from an old"
                                    + " disk](../internals/replication.md#a-member-restored-from-an-old-disk)"
                                    + " can lose acknowledged writes.")
                @DefaultValue("true")
                boolean requireWitness) {

    public HealthSettings {
        Definition.checkAll(HealthSettings.class, interval, failures, fastFailover, requireWitness);
    }
}
