package io.lynse.config.settings;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class ClientSettingsTest {

    @ParameterizedTest
    @ValueSource(strings = {"*", "ingress.example", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/"})
    void aProxyMustBeAnAddressOrARange(String proxy) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ClientSettings(List.of(), List.of(proxy)))
                .withMessageContainingAll("--trusted-proxies", proxy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "app.example", "https://*.example", "https://app.example/"})
    void anOriginMustBeASchemeAndAHost(String origin) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ClientSettings(List.of(origin), List.of()))
                .withMessageContainingAll("--allowed-origins", origin);
    }
}
