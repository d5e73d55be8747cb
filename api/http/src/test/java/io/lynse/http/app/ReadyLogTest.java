package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import java.util.HashMap;

class ReadyLogTest {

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
        properties.put("local.server.port", 7637);
        if (tls) properties.put("lynse.tls.certificate", "node.crt");
        var environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));

        assertThat(ReadyLog.consoleUrl(environment)).isEqualTo(url);
    }
}
