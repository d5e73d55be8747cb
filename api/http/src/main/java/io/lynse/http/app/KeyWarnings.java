package io.lynse.http.app;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Warns at startup if the keys leave a port open to the network, or closed to other nodes. */
public final class KeyWarnings implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger log = LoggerFactory.getLogger(KeyWarnings.class);

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        warning(event.getApplicationContext().getEnvironment()).ifPresent(log::warn);
    }

    /** Returns the warning for these Spring properties, if they need one. */
    public static Optional<String> warning(Environment settings) {
        if (!settings.getProperty("lynse.http.api-key", "").isEmpty()) return Optional.empty();
        if (!settings.getProperty("lynse.http.api-keys-file", "").isEmpty()) {
            return Optional.of(
                    "gRPC and the internal routes reject every caller, because only"
                            + " --api-keys-file is set; a shard node also needs --api-key");
        }
        String otlp = settings.getProperty("lynse.logs.otlp-listen", "127.0.0.1:0");
        String otlpHost = otlp.substring(0, Math.max(0, otlp.lastIndexOf(':')));
        if (isLoopback(settings.getProperty("server.address", "")) && isLoopback(otlpHost)) {
            return Optional.empty();
        }
        return Optional.of(
                "listening beyond loopback without an API key: every caller that can connect has"
                        + " full access to the port; set --api-key");
    }

    /** An empty host stands for all interfaces. */
    private static boolean isLoopback(String host) {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unresolved) {
            return false;
        }
    }
}
