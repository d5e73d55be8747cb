package io.lynse.http.app;

import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.context.ApplicationListener;

import java.util.List;

/**
 * Logs the warnings about settings once logging has started, before a node waits for its cluster.
 */
record SettingsLog(List<String> warnings) implements ApplicationListener<ApplicationPreparedEvent> {

    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        warnings.forEach(LoggerFactory.getLogger(SettingsLog.class)::warn);
    }
}
