package io.lynse.http.app;

import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;

import java.util.Map;

/**
 * Adds settings with the highest precedence as soon as the Spring environment exists, before
 * logging starts. They override values that Spring Boot would take from variables such as
 * SERVER_PORT.
 */
record EarlySettings(Map<String, Object> settings)
        implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        event.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("lynse", settings));
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
