package io.lynse.http.running;

import io.lynse.http.auth.UsageRegistry;
import io.lynse.http.quota.StorageQuotas;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.util.function.Supplier;

/** Creates the query registry, and the routes for queries and usage. */
@Configuration(proxyBeanMethods = false)
public class RunningQueryBeans {

    @Bean(initMethod = "start")
    QueryRegistry queryRegistry(UsageRegistry usage) {
        return new QueryRegistry(usage);
    }

    @Bean
    QueryListController queryListController(
            QueryRegistry registry, ObjectProvider<QueryPeers> peers) {
        return new QueryListController(registry, orLocal(peers));
    }

    @Bean
    UsageController usageController(
            UsageRegistry usage, StorageQuotas storage, ObjectProvider<QueryPeers> peers) {
        return new UsageController(usage, storage, orLocal(peers));
    }

    private static Supplier<QueryPeers> orLocal(ObjectProvider<QueryPeers> peers) {
        return () -> peers.getIfAvailable(() -> () -> "local");
    }
}
