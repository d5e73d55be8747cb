package io.lynse.http.app;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Logs the end of startup with the HTTP address and the heap size. The text log omits Spring's own
 * messages.
 */
final class ReadyLog implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger log = LoggerFactory.getLogger(ReadyLog.class);

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        Environment environment = event.getApplicationContext().getEnvironment();
        log.atInfo()
                .addKeyValue("host", environment.getProperty("server.address"))
                .addKeyValue("port", environment.getProperty("local.server.port", Integer.class))
                .addKeyValue("heap_max_mb", Runtime.getRuntime().maxMemory() >> 20)
                .log("server started");
    }
}
