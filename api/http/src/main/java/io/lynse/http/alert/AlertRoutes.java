package io.lynse.http.alert;

import io.lynse.alerts.AlertLoop;
import io.lynse.alerts.AlertStore;
import io.lynse.backend.Backend;
import io.lynse.backend.saved.SavedObjects;
import io.lynse.config.settings.AlertSettings;
import io.lynse.http.logs.QueryGate;
import io.lynse.http.running.QueryRegistry;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.execution.DistributedQueries;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;

/** Registers alert rules. A service imports it, and provides an {@link AlertLoop.RoleSource}. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(AlertSettings.class)
public class AlertRoutes {
    @Bean
    AlertStore alertStore(SavedObjects objects) {
        return new AlertStore(objects);
    }

    @Bean(initMethod = "start")
    AlertLoop alertLoop(
            AlertStore store,
            @Qualifier("unscopedLogQueries") DistributedQueries queries,
            QueryRegistry running,
            AlertLoop.RoleSource roles,
            LogSettingsService clocks,
            AlertSettings settings,
            MeterRegistry registry) {
        AlertLoop.QueryTracker tracker =
                (rule, evaluation) ->
                        running.runBackground(
                                "(alerts)", "alert rule " + rule.name(), rule.query(), evaluation);
        return new AlertLoop(
                store, queries, tracker, roles, clocks::agreedTime, settings, registry);
    }

    /** Stops the rules before the node drains, which would make their queries fail. */
    @Bean
    ApplicationListener<ContextClosedEvent> alertShutdown(AlertLoop loop) {
        return _ -> loop.close();
    }

    @Bean
    AlertController alertController(
            AlertStore store, AlertLoop loop, QueryGate gate, Backend backend) {
        return new AlertController(
                store,
                loop,
                gate,
                deadline -> backend.catalog().requireFormatLevel(FormatLevel.LOKI, deadline));
    }
}
