package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.springframework.boot.context.properties.bind.DefaultValue;

import java.util.Map;

/** The settings of the log on standard output. */
@SettingGroup(topic = "logging")
public record LoggingSettings(
        @Env("LYNSE_LOG_LEVEL")
                @Setting(
                        label = "LEVEL",
                        choices = {"error", "warn", "info", "debug", "trace"},
                        help = "The least severe level that is logged.")
                @DefaultValue("info")
                String level,
        @Env("LYNSE_LOG_FORMAT")
                @Setting(
                        label = "FORMAT",
                        choices = {"auto", "json", "text"},
                        help =
                                "`auto` selects `text` if `bin/lynse` writes to a terminal, and"
                                        + " `json` otherwise.")
                @DefaultValue("auto")
                String format) {

    /** Returns the format in effect, with {@code auto} resolved. */
    public LogFormat chosenFormat() {
        return LogFormat.choose(format, Boolean.getBoolean(LogFormat.TERMINAL_PROPERTY));
    }

    public Map<String, Object> springProperties() {
        return chosenFormat().springProperties(level);
    }
}
