package io.lynse.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Base64;
import java.util.Map;
import java.util.Properties;

class OutboundProxiesTest {

    private static final URI TARGET = URI.create("https://api.test");

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    '';                  api.test;          false
                    '';                  LOCALHOST:9000;    true
                    '';                  127.1.2.3;         true
                    '';                  [::1]:9000;        true
                    '';                  127.0.0.1.test;    false
                    *;                   api.test;          true
                    a.test, ,API.test;   api.test.;         true
                    api.test;            eu.api.test;       true
                    .api.test;           api.test;          true
                    *.api.test;          eu.api.test;       true
                    api.test;            myapi.test;        false
                    api.test:443;        api.test;          true
                    api.test:443;        api.test:8443;     false
                    192.0.2.*;           192.0.2.1;         true
                    192.0.2.0/25;        192.0.2.127;       true
                    192.0.2.0/25;        192.0.2.128;       false
                    2.1,192.0.2.1/99,/;  192.0.2.1;         false
                    2001:db8::/32;       [2001:db8::1];     true
                    2001:db8::443;       [2001:db8::443];   true
                    [2001:db8::1]:443;   [2001:db8:0::1];   true
                    """)
    void excludedHostsGetNoProxyAndNoPassword(String noProxy, String host, boolean direct) {
        var proxies = of(Map.of("HTTPS_PROXY", "http://a:b@proxy.test:1", "NO_PROXY", noProxy));
        URI target = URI.create("https://" + host);

        assertThat(proxies.select(target)).containsExactly(direct ? Proxy.NO_PROXY : proxy(1));
        assertThat(proxies.authorization(target).isEmpty()).isEqualTo(direct);
    }

    @Test
    void lowerCaseTakesPrecedenceUnlessEmpty() {
        var proxies =
                of(
                        Map.of(
                                "https_proxy",
                                "proxy.test:1",
                                "HTTPS_PROXY",
                                "proxy.test:2",
                                "http_proxy",
                                "",
                                "HTTP_PROXY",
                                "http://proxy.test/"));

        assertThat(proxies.select(TARGET)).containsExactly(proxy(1));
        assertThat(proxies.select(URI.create("http://api.test"))).containsExactly(proxy(80));
    }

    @Test
    void theJvmPropertyTakesPrecedence() {
        var properties = new Properties();
        properties.setProperty("https.proxyHost", "proxy.test");
        var proxies =
                new OutboundProxies(
                        Map.of("HTTPS_PROXY", "http://a:b@proxy.test:1"),
                        properties,
                        ProxySelector.of(InetSocketAddress.createUnresolved("proxy.test", 2)));

        assertThat(proxies.select(TARGET)).containsExactly(proxy(2));
        assertThat(proxies.authorization(TARGET)).isEmpty();
    }

    @Test
    void credentialsArePercentDecoded() {
        String header =
                of(Map.of("HTTPS_PROXY", "http://a%40b:c+d:%2F@my_proxy.test:1"))
                        .authorization(TARGET)
                        .orElseThrow();

        assertThat(Base64.getDecoder().decode(header.substring("Basic ".length())))
                .asString()
                .isEqualTo("a@b:c+d:/");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:secret@p.test",
                "http://a:secret/@p.test",
                "http://a:%secret@p.test",
                "http://a:secret@p.test:65536",
                "https://a:secret@p.test",
                "socks5://a:secret@p.test"
            })
    void anErrorNamesTheVariableButNotThePassword(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> of(Map.of("https_proxy", url)).select(TARGET))
                .withMessageContaining("https_proxy")
                .withMessageNotContaining("secret")
                .withNoCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"me@example.com:secret", "me:p@ss", "DOMAIN\\me:a^b", ":token"})
    void credentialsEndAtTheLastAtSign(String credentials) {
        var proxies = of(Map.of("HTTPS_PROXY", "http://" + credentials + "@proxy.test:1"));
        String header = proxies.authorization(TARGET).orElseThrow();

        assertThat(proxies.select(TARGET)).containsExactly(proxy(1));
        assertThat(Base64.getDecoder().decode(header.substring("Basic ".length())))
                .asString()
                .isEqualTo(credentials);
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://api.test", "https://localhost", "http://other.test"})
    void aMalformedVariableDoesNotAffectDirectConnections(URI target) {
        var proxies = of(Map.of("HTTPS_PROXY", "not a URL", "NO_PROXY", "api.test"));

        assertThat(proxies.select(target)).containsExactly(Proxy.NO_PROXY);
        assertThat(proxies.authorization(target)).isEmpty();
    }

    @Test
    void anUnsupportedProxyDoesNotAffectExcludedHosts() {
        assertThat(
                        of(Map.of("https_proxy", "socks5://p.test", "no_proxy", "api.test"))
                                .select(TARGET))
                .containsExactly(Proxy.NO_PROXY);
    }

    @Test
    void clientsBetweenNodesIgnoreTheJvmSelector() {
        try (var client = HttpClients.builder().build()) {
            assertThat(client.proxy().orElseThrow().select(TARGET)).containsExactly(Proxy.NO_PROXY);
        }
    }

    private static OutboundProxies of(Map<String, String> environment) {
        return new OutboundProxies(environment, new Properties(), ProxySelector.of(null));
    }

    private static Proxy proxy(int port) {
        return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved("proxy.test", port));
    }
}
