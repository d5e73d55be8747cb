package io.lynse.coordinator.app;

import io.lynse.backend.Backend;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.coordinator.app.controller.ForwardFilter;
import io.lynse.coordinator.peer.Forwarder;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.model.request.Deadline;
import io.lynse.qdrant.server.Deployment;
import io.lynse.qdrant.server.LeaderServlet;
import io.lynse.qdrant.server.QdrantPorts;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Connects the Qdrant-compatible API to the leader election. */
@Configuration(proxyBeanMethods = false)
@Import({QdrantPorts.class, CoordinatorSnapshots.class})
class CoordinatorQdrant {

    @Bean
    ServletRoutes qdrantLeaderRoute(
            @Qualifier("backend") Backend backend, StorageQuotas quotas, RouteContext context) {
        return LeaderServlet.route(backend, quotas, context);
    }

    @Bean
    @Conditional(QdrantPorts.AnyPortIsSet.class)
    Deployment qdrantDeployment(
            FilterRegistrationBean<ForwardFilter> registration, HttpApiSettings http) {
        ForwardFilter forwarding = Objects.requireNonNull(registration.getFilter());
        String key = http.apiKey();
        Map<String, String> headers =
                key == null ? Map.of() : Map.of("Authorization", "Bearer " + key);
        return new Deployment() {
            @Override
            public Optional<HttpResponse<byte[]>> postToLeader(
                    String target, byte[] body, Deadline deadline) {
                return forwarding.forward(
                        () -> new Forwarder.Request("POST", target, headers, body),
                        false,
                        deadline);
            }
        };
    }
}
