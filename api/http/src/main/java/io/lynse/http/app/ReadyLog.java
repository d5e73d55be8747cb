package io.lynse.http.app;

import io.lynse.memory.MemoryPlan;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Logs the end of startup with the HTTP address, the heap size and the console's URL. The text log
 * omits Spring's own messages.
 */
final class ReadyLog implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger log = LoggerFactory.getLogger(ReadyLog.class);

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        Environment environment = event.getApplicationContext().getEnvironment();
        log.atInfo()
                .addKeyValue("host", environment.getProperty("server.address"))
                .addKeyValue("port", environment.getProperty("local.server.port", Integer.class))
                .addKeyValue("heap_max_mb", MemoryPlan.ofThisProcess().heapBytes() >> 20)
                .addKeyValue("console", consoleUrl(environment))
                .log("server started");
    }

    /** Returns a URL that works in a browser on the server's own machine. */
    static String consoleUrl(Environment environment) {
        String address = environment.getProperty("server.address", "0.0.0.0");
        String host =
                switch (address) {
                    case "0.0.0.0", "::", "[::]" -> "localhost";
                    default ->
                            address.contains(":") && !address.startsWith("[")
                                    ? "[" + address + "]"
                                    : address;
                };
        String scheme = environment.containsProperty("lynse.tls.certificate") ? "https" : "http";
        return "%s://%s:%s/console/"
                .formatted(scheme, host, environment.getProperty("local.server.port"));
    }
}
