package io.lynse.http.running;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the query registry and its routes. */
@Configuration(proxyBeanMethods = false)
public class RunningQueryBeans {

    @Bean(initMethod = "start")
    QueryRegistry queryRegistry() {
        return new QueryRegistry();
    }

    @Bean
    QueryListController queryListController(
            QueryRegistry registry, ObjectProvider<QueryPeers> peers) {
        return new QueryListController(registry, () -> peers.getIfAvailable(() -> () -> "local"));
    }
}
