package io.lynse.http.app;

import java.util.Locale;
import java.util.Map;

/** The format of the log on standard output. */
enum LogFormat {
    /** One JSON object per event, as {@link HttpApi} configures it. */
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

    /**
     * Returns the format for a value of {@code --log-format}.
     *
     * @throws SettingsException if the value is invalid
     */
    static LogFormat choose(String setting, boolean terminal) {
        return switch (setting.toLowerCase(Locale.ROOT)) {
            case "json" -> JSON;
            case "text" -> TEXT;
            case "auto" -> terminal ? TEXT : JSON;
            default ->
                    throw new SettingsException(
                            "--log-format must be auto, json or text: " + setting);
        };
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
