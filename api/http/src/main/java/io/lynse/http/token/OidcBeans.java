package io.lynse.http.token;

import io.lynse.config.settings.HttpApiSettings;
import io.lynse.config.settings.OidcSettings;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The Spring configuration of OIDC tokens. Unless an issuer is set, it creates no bean. */
@Configuration(proxyBeanMethods = false)
@Conditional(OidcBeans.IssuerIsSet.class)
public class OidcBeans {

    /** Matches if the settings name an issuer. */
    public static final class IssuerIsSet implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !context.getEnvironment().getProperty("lynse.oidc.issuer", "").isBlank();
        }
    }

    @Bean(initMethod = "start")
    OidcProvider oidcProvider(OidcSettings settings, HttpApiSettings http) {
        if (http.apiKeysFile() == null)
            throw new IllegalArgumentException(
                    "--oidc-issuer requires --api-keys-file, whose lines give the groups their"
                            + " access");
        return new OidcProvider(settings);
    }

    @Bean
    OidcTokens oidcTokens(OidcSettings settings, OidcProvider provider) {
        return new OidcTokens(settings, provider);
    }
}
