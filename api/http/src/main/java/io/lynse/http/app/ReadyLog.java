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
        int port = environment.getProperty("local.server.port", Integer.class, 0);
        log.atInfo()
                .addKeyValue("host", environment.getProperty("server.address"))
                .addKeyValue("port", port)
                .addKeyValue("heap_max_mb", MemoryPlan.ofThisProcess().heapBytes() >> 20)
                .addKeyValue("console", new ServerUrls(environment).console(port))
                .log("server started");
    }
}
