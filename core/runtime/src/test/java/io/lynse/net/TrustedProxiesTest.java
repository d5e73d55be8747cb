package io.lynse.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class TrustedProxiesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    untrusted peer  | 10.0.1.1 | 192.0.2.1            | 10.0.1.1
                    one proxy       | 10.0.0.1 | 192.0.2.1            | 192.0.2.1
                    forged entry    | 10.0.0.1 | 10.0.0.9, 192.0.2.1  | 192.0.2.1
                    two proxies     | ::1      | 192.0.2.1,10.0.0.2   | 192.0.2.1
                    only proxies    | 10.0.0.1 | 10.0.0.3, 10.0.0.2   | 10.0.0.3
                    IPv4 with port  | 10.0.0.1 | 192.0.2.1:5000       | 192.0.2.1
                    IPv6 with port  | 10.0.0.1 | [2001:db8::1]:5000   | 2001:db8:0:0:0:0:0:1
                    malformed entry | 10.0.0.1 | 192.0.2.1, unknown   | 10.0.0.1
                    empty entry     | 10.0.0.1 | 192.0.2.1,           | 10.0.0.1
                    empty header    | 10.0.0.1 | ''                   | 10.0.0.1
                    """)
    void theClientIsTheNearestUntrustedAddress(
            String when, String peer, String header, String client) {
        var proxies = new TrustedProxies(List.of("10.0.0.0/24", "::1"));
        assertThat(proxies.findClient(peer, header)).as(when).isEqualTo(client);
    }
}
