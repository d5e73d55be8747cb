package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.util.Locale;

/** The requests that the audit log records. */
@SettingGroup(topic = "logging")
@ConfigurationProperties("lynse.audit")
public record AuditSettings(
        @Env("LYNSE_AUDIT_LEVEL")
                @Setting(
                        choices = {"admin", "all"},
                        help =
                                "`all` adds every read and write to the [audit"
                                        + " log](../operations/keys.md#audit-log).")
                @DefaultValue("admin")
                String level) {

    public AuditSettings {
        Definition.checkAll(AuditSettings.class, level);
        level = level.toLowerCase(Locale.ROOT);
    }

    public boolean recordsAllRequests() {
        return level.equals("all");
    }
}
