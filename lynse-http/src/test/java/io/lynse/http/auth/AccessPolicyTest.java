package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPolicyTest {

    @ParameterizedTest
    @CsvSource({
        "HEAD,   /head_binary,          READ",
        "HEAD,   /head%5Fbinary,        ADMIN",
        "HEAD,   /head_binary;a,        ADMIN",
        "HEAD,   /filebeat-8.1,         ANY",
        "POST,   /logs/_bulk,           WRITE",
        "POST,   /a/b/c/_bulk,          ADMIN",
        "POST,   /system/events,        WRITE",
        "PUT,    /app/_doc/a%20b,       WRITE",
        "POST,   /compact/_doc/..,      ADMIN",
        "POST,   /compact/_doc/.%2E;a/, ADMIN",
        "POST,   /cluster/events,       ADMIN",
        "POST,   /%63luster/events,     ADMIN",
        "POST,   /cluster/dr%61in,      ADMIN",
        "POST,   /internal/events,      NODE",
        "POST,   /add/../drop_database, ADMIN",
        "DELETE, /add,                  ADMIN",
        "GET,    /healthz/x,            ADMIN",
        "GET,    /internal/x,           NODE"
    })
    void anotherSpellingOrMethodNeverLowersTheAccess(String method, String path, Access access) {
        assertThat(AccessPolicy.required(method, path)).isEqualTo(access);
    }
}
