package io.lynse.config.settings;

import java.util.Locale;
import java.util.Map;

/** The format of the log on standard output. */
public enum LogFormat {
    /** One JSON object per event, as the HTTP API configures it. */
    JSON,
    /** One readable line per event. */
    TEXT;

    /**
     * {@code bin/lynse} sets this system property. Java cannot test standard output separately from
     * standard input.
     */
    static final String TERMINAL_PROPERTY = "lynse.terminal";

    /**
     * Values can come from clients, so control characters are replaced before they reach a
     * terminal.
     */
    private static final String TEXT_PATTERN =
            "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %replace(%msg %kvp){'[\\x00-\\x1f\\x7f-\\x9f]',"
                    + " '?'}%n%ex";

    /** Returns the format for a valid value of {@code --log-format}. */
    public static LogFormat choose(String setting, boolean terminal) {
        if (setting.equalsIgnoreCase("auto")) return terminal ? TEXT : JSON;
        return valueOf(setting.toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the Spring properties for this format at a log level, which must be in lower case.
     */
    Map<String, Object> springProperties(String level) {
        if (this == JSON) return Map.of("logging.level.root", level);
        // At the default level, libraries log only warnings and errors. The debug and trace levels
        // include them.
        boolean quiet = level.equals("info");
        return Map.of(
                "logging.structured.format.console", "",
                "logging.pattern.console", TEXT_PATTERN,
                "logging.level.root", quiet ? "warn" : level,
                "logging.level.io.lynse", level,
                "spring.main.log-startup-info", !quiet);
    }
}
