package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

import java.net.URI;
import java.net.URISyntaxException;

/** The destinations of alerts. A URL can contain a token, so no message repeats a value. */
@SettingGroup(topic = "alerts")
@ConfigurationProperties("lynse.alerts")
public record AlertSettings(
        @Env("LYNSE_ALERTS_ALERTMANAGER_URL")
                @Setting(
                        section = "alerts",
                        label = "URL",
                        secret = true,
                        help =
                                "Base URL of the Alertmanager that receives alerts. It may contain"
                                        + " `USER:PASSWORD@`.")
                @Nullable String alertmanagerUrl,
        @Env("LYNSE_ALERTS_ALERTMANAGER_TOKEN")
                @Setting(
                        section = "alerts",
                        label = "TOKEN",
                        secret = true,
                        help = "Bearer token for Alertmanager.")
                @Nullable String alertmanagerToken,
        @Env("LYNSE_ALERTS_WEBHOOK_URL")
                @Setting(
                        section = "alerts",
                        label = "URL",
                        secret = true,
                        help = "URL that receives alerts as JSON. It may contain `USER:PASSWORD@`.")
                @Nullable String webhookUrl,
        @Env("LYNSE_ALERTS_WEBHOOK_TOKEN")
                @Setting(
                        section = "alerts",
                        label = "TOKEN",
                        secret = true,
                        help = "Bearer token for the webhook.")
                @Nullable String webhookToken) {

    public AlertSettings {
        alertmanagerUrl = stripped(alertmanagerUrl);
        alertmanagerToken = stripped(alertmanagerToken);
        webhookUrl = stripped(webhookUrl);
        webhookToken = stripped(webhookToken);
        check("--alerts-alertmanager", alertmanagerUrl, alertmanagerToken);
        check("--alerts-webhook", webhookUrl, webhookToken);
    }

    public boolean hasDestination() {
        return alertmanagerUrl != null || webhookUrl != null;
    }

    /** A value from a Kubernetes Secret often ends with a line break. */
    static @Nullable String stripped(@Nullable String value) {
        return value == null || value.isBlank() ? null : value.strip();
    }

    private static void check(String flag, @Nullable String url, @Nullable String token) {
        if (url != null && !isHttpUrl(url))
            throw new IllegalArgumentException(
                    flag
                            + "-url must be an http or https URL with a valid host name."
                            + " Percent-encode special characters in a password.");
        if (token == null) return;
        if (url == null || URI.create(url).getUserInfo() != null)
            throw new IllegalArgumentException(
                    flag + "-token requires " + flag + "-url, without a user name");
        if (!token.matches("[!-~]+"))
            throw new IllegalArgumentException(
                    flag + "-token must be printable ASCII without spaces");
    }

    static boolean isHttpUrl(String url) {
        try {
            var uri = new URI(url);
            return url.matches("(?i)https?://.*")
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535
                    && uri.getFragment() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    /** Omits the values. */
    @Override
    public String toString() {
        return "AlertSettings";
    }
}
