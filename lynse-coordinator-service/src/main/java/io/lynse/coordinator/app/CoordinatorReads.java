package io.lynse.coordinator.app;

import io.lynse.config.settings.ReadSettings;
import io.lynse.coordinator.formation.HostBootstrap;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.routing.ReadRouting;
import io.lynse.model.request.ReadContext.From;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.util.Locale;
import java.util.function.Predicate;

/** Configures how a coordinator spreads its reads. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ReadSettings.class)
class CoordinatorReads {

    /** Only an equal node has a host, and therefore local members. */
    @Bean
    ReadRouting readRouting(
            ReadSettings settings,
            ClusterHealth health,
            ObjectProvider<HostBootstrap.Result> host) {
        HostBootstrap.Result local = host.getIfAvailable();
        return new ReadRouting(
                From.valueOf(settings.from().toUpperCase(Locale.ROOT)),
                local == null ? _ -> false : isMemberOf(local.self().uri()),
                health::isReadyForReads);
    }

    private static Predicate<String> isMemberOf(String hostUri) {
        String prefix = hostUri + "/";
        return member -> member.startsWith(prefix);
    }
}
