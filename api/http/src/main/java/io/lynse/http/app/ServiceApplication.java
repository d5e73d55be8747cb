package io.lynse.http.app;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Layout;
import io.lynse.config.settings.LogFormat;
import io.lynse.config.settings.LoggingSettings;
import io.lynse.config.settings.TlsSettings;
import io.lynse.http.auth.KeysFile;
import io.lynse.tls.Tls;

import org.springframework.boot.SpringApplication;

import java.util.LinkedHashMap;
import java.util.Map;

/** Creates the Spring application of a service from its command line. */
public final class ServiceApplication {

    private ServiceApplication() {}

    /**
     * Verifies the keys file and the TLS files, so that a mistake in them is a usage error.
     *
     * @throws SettingsException if a file cannot be used
     */
    public static void checkFiles(ServeOptions options) {
        try {
            options.apiKeysFile().ifPresent(KeysFile::validate);
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException("--api-keys-file: " + invalid.getMessage());
        }
        var _ = tls(options);
    }

    /**
     * Returns the TLS configuration.
     *
     * @throws SettingsException if the certificate or key files cannot be used
     */
    public static Tls tls(ServeOptions options) {
        try {
            return Tls.of(options.get(TlsSettings.class));
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException(String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Returns an application whose options override any setting that Spring Boot would take from
     * the environment.
     *
     * @param overrides the properties that the service derives itself
     */
    public static SpringApplication of(
            ServeOptions options, Class<?> main, Map<String, Object> overrides) {
        var properties = new LinkedHashMap<>(options.springProperties());
        properties.putAll(overrides);
        SpringApplication application = HttpApi.application(main, properties);
        application.addListeners(new ReadyLog(), new KeyWarnings());
        if (options.get(LoggingSettings.class).chosenFormat() == LogFormat.TEXT) {
            application.addListeners(new UrlBanner());
        }
        return application;
    }

    /** Like {@link #of}, with the warnings and the defaults of a layout. */
    public static SpringApplication inLayout(
            Layout layout, ServeOptions options, Class<?> main, Map<String, Object> overrides) {
        var properties = new LinkedHashMap<>(overrides);
        boolean isCluster = layout == Layout.COORDINATOR || layout == Layout.EQUAL_NODE;
        if (isCluster && !options.isSet("--max-collection-vectors"))
            properties.put("lynse.http.max-collection-vectors", 0L);
        SpringApplication application = of(options, main, properties);
        application.addListeners(new SettingsLog(options.warnings(layout)));
        return application;
    }
}
