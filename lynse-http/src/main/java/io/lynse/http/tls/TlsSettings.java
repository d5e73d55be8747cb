package io.lynse.http.tls;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

import java.nio.file.Path;

/**
 * The paths of the PEM files for TLS.
 *
 * @param certificate this process's certificate, followed by any intermediate certificates; null
 *     for plaintext HTTP and gRPC
 * @param privateKey the unencrypted private key of that certificate
 * @param authority the CA certificate used to verify other nodes; null for the JVM trust store
 */
@ConfigurationProperties("lynse.tls")
public record TlsSettings(
        @Nullable Path certificate, @Nullable Path privateKey, @Nullable Path authority) {

    public TlsSettings {
        if ((certificate == null) != (privateKey == null)) {
            throw new IllegalArgumentException(
                    "--tls-certificate and --tls-private-key must be set together");
        }
    }
}
