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
        "POST,   /a/b/_bulk,            ADMIN",
        "POST,   /add/../drop_database, ADMIN",
        "DELETE, /add,                  ADMIN",
        "GET,    /healthz/x,            ADMIN",
        "GET,    /internal/x,           NODE"
    })
    void anotherSpellingOrMethodNeverLowersTheAccess(String method, String path, Access access) {
        assertThat(AccessPolicy.required(method, path)).isEqualTo(access);
    }
}
