package io.lynse.http.scope;

import io.lynse.backend.Backend;
import io.lynse.config.settings.AuditSettings;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.http.auth.TokenVerifier;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/**
 * Makes the scoped backend the default. Background work asks for the bean {@code backend} by name.
 */
@Configuration(proxyBeanMethods = false)
public class ScopedBeans {
    /** Only a keys file or a token can limit a caller, and only the audit log needs its targets. */
    @Bean
    @Primary
    Backend scopedBackend(
            Backend backend,
            HttpApiSettings settings,
            AuditSettings audit,
            ObjectProvider<TokenVerifier> tokens) {
        boolean scoped =
                settings.apiKeysFile() != null
                        || tokens.stream().findAny().isPresent()
                        || audit.recordsAllRequests();
        return scoped ? ScopedBackend.of(backend) : backend;
    }
}
