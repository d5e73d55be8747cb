package io.lynse.http.scope;

import io.lynse.backend.Backend;
import io.lynse.config.settings.HttpApiSettings;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/**
 * Makes the scoped backend the default. Background work asks for the bean {@code backend} by name.
 */
@Configuration(proxyBeanMethods = false)
public class ScopedBeans {
    /** Only a keys file can limit a key. */
    @Bean
    @Primary
    Backend scopedBackend(Backend backend, HttpApiSettings settings) {
        return settings.apiKeysFile() == null ? backend : ScopedBackend.of(backend);
    }
}
