package io.lynse.coordinator.app;

import io.lynse.config.settings.HttpApiSettings;
import io.lynse.coordinator.app.controller.ForwardFilter;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.ForwardPolicy;
import io.lynse.coordinator.peer.Forwarder;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.snapshot.SnapshotFileServlet;
import io.lynse.http.snapshot.SnapshotFiles;
import io.lynse.http.snapshot.SnapshotPeers;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.model.request.Deadline;
import io.lynse.snapshots.SnapshotSizes;

import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Connects the snapshot files of this coordinator to those of the others. */
@Configuration(proxyBeanMethods = false)
class CoordinatorSnapshots {
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    @Bean
    ServletRoutes snapshotFileRoutes(SnapshotFiles files, SnapshotSizes sizes) {
        return SnapshotFileServlet.routes(files, sizes);
    }

    @Bean
    SnapshotPeers snapshotPeers(
            FilterRegistrationBean<ForwardFilter> registration,
            HttpPeers peers,
            MetadataAuthority authority,
            CoordinatorSettings settings,
            HttpApiSettings http) {
        ForwardFilter forwarding = Objects.requireNonNull(registration.getFilter());
        String key = http.apiKey();
        Map<String, String> headers =
                key == null ? Map.of() : Map.of("Authorization", "Bearer " + key);
        return new SnapshotPeers() {
            @Override
            public List<String> others() {
                return authority.image().coordinators().values().stream()
                        .map(CoordinatorImage::uri)
                        .filter(uri -> !uri.equals(settings.coordinatorUri()))
                        .distinct()
                        .toList();
            }

            @Override
            public HttpResponse<byte[]> post(String address, String target) {
                return peers.post(address, target, RESPONSE_BYTES_MAX, http.requestTimeout());
            }

            @Override
            public Optional<HttpResponse<byte[]>> postToLeader(String target) {
                return forwarding.forward(
                        () -> new Forwarder.Request("POST", target, headers, new byte[0]),
                        false,
                        Deadline.after(ForwardPolicy.LONG_TIMEOUT));
            }
        };
    }
}
