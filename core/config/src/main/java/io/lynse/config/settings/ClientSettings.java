package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.net.IpRange;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.util.List;
import java.util.regex.Pattern;

/** The sources of requests that all client ports trust. */
@SettingGroup(topic = "security")
@ConfigurationProperties("lynse.clients")
public record ClientSettings(
        @Env("LYNSE_ALLOWED_ORIGINS")
                @Setting(
                        label = "ORIGIN",
                        help =
                                "Origins of the web pages that may read and write on every HTTP"
                                    + " port, such as `https://app.example.com`. `*` allows every"
                                    + " origin.")
                @DefaultValue
                List<String> allowedOrigins,
        @Env("LYNSE_TRUSTED_PROXIES")
                @Setting(
                        label = "CIDR",
                        help =
                                "IP addresses or CIDR ranges of the reverse proxies whose"
                                    + " `X-Forwarded-For` header supplies the client's address.")
                @DefaultValue
                List<String> trustedProxies) {

    /** A browser sends an origin without a path, and without the default port of its scheme. */
    private static final Pattern ORIGIN =
            Pattern.compile(
                    "(?i)(?!http://.*:80$|https://.*:443$)[a-z][a-z0-9+.-]*://"
                            + "([a-z0-9._-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    public ClientSettings {
        allowedOrigins = checkOrigins("--allowed-origins", allowedOrigins);
        trustedProxies = trustedProxies.stream().filter(proxy -> !proxy.isEmpty()).toList();
        for (String proxy : trustedProxies) {
            try {
                var _ = IpRange.parse(proxy);
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException(
                        "--trusted-proxies: expected an IP address or a range such as 10.0.0.0/24: "
                                + proxy,
                        malformed);
            }
        }
    }

    /** Validates the origins, and returns them without empty entries. */
    static List<String> checkOrigins(String flag, List<String> entries) {
        List<String> origins = entries.stream().filter(origin -> !origin.isEmpty()).toList();
        for (String origin : origins) {
            if (!origin.equals("*") && !ORIGIN.matcher(origin).matches()) {
                throw new IllegalArgumentException(
                        flag
                                + ": expected * or an origin such as https://app.example.com,"
                                + " without a path, a wildcard or the scheme's default port: "
                                + origin);
            }
        }
        return origins;
    }
}
