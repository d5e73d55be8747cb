package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import java.util.HashMap;
import java.util.Map;

class ServerUrlsTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, false, http://127.0.0.1:7637/console/",
        "0.0.0.0,   false, http://localhost:7637/console/",
        "::,        false, http://localhost:7637/console/",
        "::1,       false, http://[::1]:7637/console/",
        "node-1,    true,  https://node-1:7637/console/"
    })
    void theConsoleUrlFollowsTheListenAddress(String address, boolean tls, String url) {
        var properties = new HashMap<String, Object>();
        properties.put("server.address", address);
        if (tls) properties.put("lynse.tls.certificate", "node.crt");

        assertThat(urls(properties).console(7637)).isEqualTo(url);
    }

    @Test
    void theBannerListsEachOpenPort() {
        Map<String, Object> properties =
                Map.of(
                        "server.port",
                        3100,
                        "lynse.qdrant.http-port",
                        6333,
                        "lynse.qdrant.grpc-port",
                        6334);
        assertThat(urls(properties).banner())
                .containsExactly(
                        "  Console:      http://localhost:3100/console/",
                        "  API:          http://localhost:3100",
                        "  Qdrant REST:  http://localhost:6333",
                        "  Qdrant gRPC:  localhost:6334");
        assertThat(urls(Map.of("server.port", 3100, "lynse.qdrant.http-port", "")).banner())
                .hasSize(2);
    }

    @Test
    void anEphemeralPortHasNoBanner() {
        assertThat(urls(Map.of("server.port", 0)).banner()).isEmpty();
    }

    private static ServerUrls urls(Map<String, Object> properties) {
        var environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        return new ServerUrls(environment);
    }
}
