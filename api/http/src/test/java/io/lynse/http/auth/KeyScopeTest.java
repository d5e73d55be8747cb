package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Objects;

class KeyScopeTest {
    private static final String KEY = "secret-0123456789";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                        | STREAM   | web    | true
                    databases=shop            | DATABASE | shop   | true
                    databases=shop            | DATABASE | shop2  | false
                    databases=shop            | DATABASE | Shop   | false
                    databases=*               | STREAM   | web    | false
                    streams=                  | DATABASE | shop   | false
                    streams=a,web-* lookups=b | STREAM   | web-1  | true
                    streams=a.b               | STREAM   | a-b    | false
                    streams=a # lookups=*     | LOOKUP   | a      | false
                    queries=Shop*             | QUERY    | SHOP 1 | true
                    """)
    void aLimitedKeyReachesOnlyWhatItLists(
            String limits, KeyScope.Kind kind, String name, boolean allowed) {
        assertThat(grant(limits).scope().allows(kind, name)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KEY stream=a",
                "KEY streams=a, b",
                "KEY streams=a streams=b",
                "KEY streams=a?",
                "KEY streams = a",
                "KEY KEY",
                "streams=a KEY",
                "streams=a-name-as-long-as-a-key"
            })
    void aMistakeNeverGivesAnUnlimitedKey(String rest) {
        assertThatThrownBy(() -> NamedKeys.parse("app read " + rest.replace("KEY", KEY)))
                .hasMessageStartingWith("line 1")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aDelegationKeepsTheScopeInAFormThatOlderReleasesReject() {
        KeyGrant grant = grant("databases=a,b* streams=c");
        String delegation =
                ScopedValue.where(Caller.CURRENT, new Caller(grant, "::1"))
                        .call(Caller::delegation);

        assertThat(delegation).doesNotContain(" ");
        ScopedValue.where(Caller.CURRENT, new Caller(KeyGrant.PROCESS_KEY, "::1"))
                .run(
                        () -> {
                            Caller.actFor(delegation);
                            assertThat(Caller.scope()).isEqualTo(grant.scope());
                            assertThat(Caller.isAdmin()).isFalse();
                        });
    }

    @Test
    void theLeaderAcceptsAForwardedKeyOnlyWithTheSameScope() {
        String header = ForwardedKey.wrap(grant("databases=a,b").scope(), "Bearer " + KEY);

        assertThat(ForwardedKey.authenticate(header, _ -> grant("databases=b,a")).name())
                .isEqualTo("app");
        assertThat(ForwardedKey.authenticate(header, _ -> grant(""))).isEqualTo(KeyGrant.WRONG_KEY);
        assertThat(ForwardedKey.authenticate("Scoped x", _ -> grant("")))
                .isEqualTo(KeyGrant.WRONG_KEY);
    }

    private static KeyGrant grant(String limits) {
        return Objects.requireNonNull(NamedKeys.parse("app read " + KEY + " " + limits).find(KEY));
    }
}
