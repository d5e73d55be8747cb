package io.lynse.coordinator.app;

import io.lynse.config.settings.HttpApiSettings;
import io.lynse.coordinator.app.controller.ForwardFilter;
import io.lynse.coordinator.app.controller.PeerController;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.failover.MonitorScheduler;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.LeaseCore;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.peer.CoordinatorKeys;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.peer.PeerQueries;
import io.lynse.coordinator.peer.PeerVersions;
import io.lynse.http.app.HttpApi;
import io.lynse.http.running.QueryPeers;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.metadata.LeaseImage;
import io.lynse.tls.Tls;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.util.UUID;

/** Configures leader election and communication between coordinators. */
@Configuration(proxyBeanMethods = false)
class CoordinatorPeering {

    @Bean(initMethod = "start")
    LeaseElector leaseController(
            MetadataAuthority authority, StateFile cache, CoordinatorSettings settings) {
        var self = new LeaseImage.Holder(settings.coordinatorId(), UUID.randomUUID().toString());
        LeaseImage.Holder predecessor =
                cache.recordHolder(self.incarnation())
                        .map(previous -> new LeaseImage.Holder(settings.coordinatorId(), previous))
                        .orElse(null);
        return new LeaseElector(
                authority,
                self,
                predecessor,
                settings.coordinatorUri(),
                LeaseCore.Settings.of(settings.lease()));
    }

    @Bean
    LeaseReleaseLifecycle leaseReturn(LeaseElector lease) {
        return new LeaseReleaseLifecycle(lease);
    }

    @Bean
    CoordinatorKeys coordinatorKeys(CoordinatorSettings settings, HttpApiSettings http) {
        return new CoordinatorKeys(http.apiKey(), settings.shardKeys());
    }

    @Bean
    HttpPeers peers(
            CoordinatorSettings settings, LeaseElector lease, CoordinatorKeys keys, Tls tls) {
        return new HttpPeers(settings.coordinatorUri(), lease::status, keys, tls);
    }

    @Bean
    QueryPeers queryPeers(
            CoordinatorSettings settings, MetadataAuthority authority, HttpPeers peers) {
        return new PeerQueries(
                settings.coordinatorId(), () -> authority.image().coordinators().values(), peers);
    }

    @Bean
    PeerVersions peerVersions(Tls tls) {
        return new PeerVersions(tls);
    }

    @Bean
    PeerController peerController(
            MonitorScheduler heartbeat,
            CoordinatorKeys keys,
            ObjectProvider<LogSettingsService> logSettings) {
        return new PeerController(heartbeat, keys, () -> logSettings.getObject().report());
    }

    /**
     * Runs after the API's filters, so that a request is forwarded only after its API key and size
     * are checked.
     */
    @Bean
    FilterRegistrationBean<ForwardFilter> forwardFilter(
            LeaseElector lease,
            MetadataAuthority authority,
            CoordinatorSettings settings,
            HttpApiSettings http,
            Tls tls) {
        var registration =
                new FilterRegistrationBean<>(
                        new ForwardFilter(
                                lease,
                                authority,
                                settings.coordinatorUri(),
                                http.requestTimeout(),
                                tls.context()));
        registration.setOrder(HttpApi.FILTERS_END);
        registration.addUrlPatterns("/*");
        return registration;
    }

    @Bean
    LeaderCommands ledCommands(MetadataAuthority authority, LeaseElector lease) {
        return new LeaderCommands(authority, lease);
    }
}
