package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import java.util.Map;

class KeyWarningsTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, lynse.http.api-key,       '',             none",
        "::1,       lynse.http.api-key,       '',             none",
        "0.0.0.0,   lynse.http.api-key,       '',             listening beyond loopback",
        "0.0.0.0,   lynse.http.api-key,       key,            none",
        "0.0.0.0,   lynse.http.api-keys-file, keys,           gRPC and the internal routes reject",
        "127.0.0.1, lynse.logs.otlp-listen,   :4318,          listening beyond loopback",
        "127.0.0.1, lynse.logs.otlp-listen,   127.0.0.1:4318, none"
    })
    void warnsAboutAnOpenOrClosedPort(String host, String setting, String value, String warning) {
        var environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(
                        new MapPropertySource(
                                "test", Map.of("server.address", host, setting, value)));

        assertThat(KeyWarnings.warning(environment).orElse("none")).startsWith(warning);
    }
}
