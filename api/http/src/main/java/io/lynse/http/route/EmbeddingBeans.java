package io.lynse.http.route;

import io.lynse.backend.Backend;
import io.lynse.config.settings.EmbeddingSettings;
import io.lynse.embeddings.CachingEmbedder;
import io.lynse.embeddings.TextVectors;
import io.lynse.model.text.Embedder;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides the server's embedder. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(EmbeddingSettings.class)
public class EmbeddingBeans {

    @Bean
    Embedder embedder(EmbeddingSettings settings, MeterRegistry registry) {
        return settings.url() == null ? Embedder.OFF : new CachingEmbedder(settings, registry);
    }

    @Bean
    TextVectors textVectors(Embedder embedder, Backend backend) {
        return new TextVectors(embedder, backend.catalog());
    }
}
