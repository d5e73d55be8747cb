package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.routetable.Access;
import io.lynse.model.collection.CollectionName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Objects;
import java.util.Set;

class KeyScopeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    streams=a                  | ''                          | true
                    ''                         | streams=*                   | false
                    streams=a*b,c              | streams=c,a*                | true
                    streams=a*                 | streams=a,a*b               | false
                    streams=a lookups=b        | streams=a                   | false
                    databases=d                | databases=d collections=*   | false
                    databases=d collections=a* | databases=d collections=a   | false
                    databases=d collections=a  | databases=d collections=a,b | true
                    databases=d collections=a  | databases=d                 | true
                    streams=a | streams=a databases=d collections=a          | true
                    """)
    void aChangedScopeCoversTheOldOneUnlessItLosesData(
            String before, String after, boolean covers) {
        assertThat(KeyScope.parse(after).covers(KeyScope.parse(before))).isEqualTo(covers);
    }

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
        assertThat(scope(grant(limits)).allows(kind, name)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    databases=shop                              | a         | true
                    databases=other collections=*               | a         | false
                    databases=shop collections=                 | a         | false
                    databases=shop collections=a,b-*            | b-1       | true
                    databases=shop collections=a,b-*            | ab-1      | false
                    databases=shop COLLECTIONS=a                | A         | false
                    databases=shop collections=a*b*b            | ab        | false
                    databases=shop collections=a*b*b            | a-b-b     | true
                    databases=shop collections=a.b              | a-b       | false
                    databases=shop collections=%61%2Db          | a-b       | true
                    """)
    void aListOfCollectionsNarrowsTheDatabases(String limits, String name, boolean allowed) {
        assertThat(scope(grant(limits)).allows(new CollectionName("shop", name)))
                .isEqualTo(allowed);
    }

    @Test
    void patternsExpressAnyCollectionName() {
        var patterns = CollectionPatterns.parse("Company%20*,知识*,a%2Cb;c+d,100%25");

        assertThat(List.of("Company Docs", "知识库", "a,b;c+d", "100%")).allMatch(patterns::matches);
        assertThat(List.of("Company", "知", "a", "a,b;c d", "100%25")).noneMatch(patterns::matches);
        assertThat(patterns.text()).matches("[!-:<-~]+");
        assertThat(CollectionPatterns.parse(patterns.text())).isEqualTo(patterns);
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
                "KEY collections=a",
                "KEY databases=a collections=a collections=b",
                "KEY databases=a collections=Company Docs",
                "KEY databases=a collections=a/b",
                "KEY databases=a collections=a,",
                "KEY databases=a collections=%KEY",
                "KEY databases=a collections=%FF",
                "collections=a-name-as-long-as-a-key",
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
        KeyGrant grant = grant("databases=a,b* streams=c collections=x;y%20*,知");
        String delegation =
                ScopedValue.where(Caller.CURRENT, TestKeys.caller(grant, "::1"))
                        .call(Caller::delegation);

        assertThat(delegation).doesNotContain(" ");
        ScopedValue.where(Caller.CURRENT, TestKeys.caller(KeyGrant.PROCESS_KEY, "::1"))
                .run(() -> {
                    Caller.actFor(delegation);
                    assertThat(Caller.scope()).isEqualTo(scope(grant));
                    assertThat(Caller.has(Access.ADMIN)).isFalse();
                });
    }

    @Test
    void theLeaderAcceptsAForwardedKeyOnlyWithTheSameScope() {
        String header = ForwardedKey.wrap(grant("databases=a,b"), "Bearer " + KEY);

        assertThat(ForwardedKey.unwrap(header)).isEqualTo("Bearer " + KEY);
        assertThat(ForwardedKey.matches(header, grant("databases=b,a"))).isTrue();
        assertThat(ForwardedKey.matches(header, grant(""))).isFalse();
        assertThat(ForwardedKey.matches(header, grant("databases=a,b collections=c"))).isFalse();
        assertThat(ForwardedKey.matches("Scoped x", grant(""))).isFalse();
    }

    private static KeyScope scope(KeyGrant grant) {
        return grant.scope(Set.of(Access.READ));
    }

    private static KeyGrant grant(String limits) {
        return Objects.requireNonNull(
                NamedKeys.parse("app read " + KEY + " " + limits)
                        .findByHash(NamedKeys.sha256(KEY)));
    }
}
