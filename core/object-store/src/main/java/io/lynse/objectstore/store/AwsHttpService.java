package io.lynse.objectstore.store;

import io.lynse.net.OutboundProxies;

import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

import java.net.PasswordAuthentication;

/**
 * Creates HTTP clients for S3 and STS that use {@link OutboundProxies}. The SDK's own detection
 * ignores {@code HTTPS_PROXY}. The class is public because the SDK instantiates it by name.
 */
public final class AwsHttpService implements SdkHttpService {

    /**
     * A process must turn this logger off. It prints a malformed {@code HTTP_PROXY} with its
     * password.
     */
    public static final String PROXY_LOGGER = "software.amazon.awssdk.utils.internal.proxy";

    @Override
    public Apache5HttpClient.Builder createHttpClientBuilder() {
        var planner = new RoutePlanner(OutboundProxies.fromEnvironment());
        return Apache5HttpClient.builder()
                .proxyConfiguration(
                        ProxyConfiguration.builder()
                                .useEnvironmentVariableValues(false)
                                .useSystemPropertyValues(false)
                                .build())
                .httpRoutePlanner(planner);
    }

    private static final class RoutePlanner extends SystemDefaultRoutePlanner {
        private final OutboundProxies proxies;

        RoutePlanner(OutboundProxies proxies) {
            super(proxies);
            this.proxies = proxies;
        }

        /** As in the SDK, the proxy for HTTP also serves HTTPS, unless HTTPS has its own. */
        private String proxyScheme(HttpHost target) {
            return proxies.hasProxy("http") && !proxies.hasProxy("https")
                    ? "http"
                    : target.getSchemeName();
        }

        @Override
        protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context)
                throws HttpException {
            int port = DefaultSchemePortResolver.INSTANCE.resolve(target);
            String scheme = proxyScheme(target);
            HttpHost proxy =
                    super.determineProxy(new HttpHost(scheme, target.getHostName(), port), context);
            if (proxy == null) return null;
            PasswordAuthentication user = proxies.credentials(scheme);
            if (user != null) {
                // The password is scoped to the proxy, so an endpoint cannot request it.
                HttpClientContext.cast(context)
                        .setCredentialsProvider(
                                CredentialsProviderBuilder.create()
                                        .add(proxy, user.getUserName(), user.getPassword())
                                        .build());
            }
            return proxy;
        }
    }
}
