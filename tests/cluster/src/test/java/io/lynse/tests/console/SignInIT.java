package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Signs in to the console through a real OpenID Connect provider, and with restricted keys. */
class SignInIT {

    private static final String ADMIN = "admin-key-0123456789";
    private static final String MONITOR = "monitor-key-0123456789";
    private static final String USER_NAME = "Shop <b>User</b>";
    private static final String PROBLEM = "dialog [role=alert]";
    private static final String KEY_FIELD = "dialog input[name=key]";

    private static IdentityProvider provider;
    private static Server server;

    @RegisterExtension final Browser browser = new Browser();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Chromium.shared();
        int port = FreePorts.find(1).getFirst();
        provider = IdentityProvider.start(Api.at(port).base() + "/console/");
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        """
                        ops admin %s
                        prometheus monitor %s
                        team-shop read oidc group=team-shop databases=shop streams=shop*
                        """
                                .formatted(ADMIN, MONITOR));
        server =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        port,
                        Map.of(
                                "lynse.http.api-keys-file",
                                keys.toString(),
                                "lynse.oidc.issuer",
                                provider.issuer(),
                                "lynse.oidc.audience",
                                "lynse",
                                "lynse.oidc.console-client-id",
                                "lynse-console"));
        Api admin = server.api().withKey(ADMIN);
        for (String team : List.of("shop", "payroll")) {
            admin.callWithRetry("/create_database", Map.of("database_name", team));
            admin.call(
                    "/required_collection",
                    Map.of("database_name", team, "collection_name", team + "-items", "dim", 2));
            ingest(team, team + " started");
        }
    }

    @AfterAll
    static void stop() {
        if (provider != null) provider.close();
        if (server != null) server.close();
    }

    @BeforeEach
    void resetTheProvider() throws IOException {
        provider.control(
                """
                {"lifetime": 3600, "audience": "lynse", "refreshTokens": true, "down": false,
                 "audienceParameter": "refused", "opaqueTokens": false, "signOutPath": "/session/end"}
                """);
        browser.clearCookies();
    }

    @Test
    void aUserSeesOnlyTheDataOfTheTeamUntilSignOut(@TempDir Path downloads) throws IOException {
        browser.open(server.api(), "#/logs?q=from+*+started").waitForCount("#sign-in", 1);
        chooseUser("shop").waitForText("main", "shop started").waitForText("#user", USER_NAME);
        assertThat(browser.url())
                .isEqualTo(server.api().base() + "/console/#/logs?q=from+*+started");
        assertThat(browser.texts("#top nav a"))
                .containsExactly("Logs", "Vectors", "Requests", "Queries", "Usage");
        assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");

        browser.downloadTo(downloads)
                .click("#download")
                .click("dialog button", "Download")
                .waitForText("#download-status code", ".");
        Path file = downloads.resolve(browser.texts("#download-status code").getFirst());
        browser.waitUntil(() -> assertThat(file).isNotEmptyFile());
        assertThat(file).content(UTF_8).contains("shop started").doesNotContain("payroll");

        browser.click("#top nav a", "Usage").waitForText("#largest-streams", "shop");
        browser.waitForText("#largest-collections", "shop-items");
        assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");
        browser.click("#top nav a", "Vectors").waitForText(".page-vectors", "shop-items");
        assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");
        assertNoTokenOutsideTheSessionStorage();
        browser.reload().waitForText("main", "shop-items").waitForText("#user", USER_NAME);

        int revocations = provider.count("revocations");
        browser.click("#sign-out").click("#confirm").waitForCount("#sign-in", 1);
        assertThat(provider.count("revocations")).isEqualTo(revocations + 1);
        assertThat(browser.texts("#user, " + PROBLEM)).isEmpty();
        assertThat(browser.script("return JSON.stringify(sessionStorage)"))
                .asString()
                .doesNotContain(tokens());
        assertNoTokenOutsideTheSessionStorage();
        // The provider asks again, so its session has ended too.
        browser.click("#sign-in").waitForCount("#users", 1);
    }

    @Test
    void aLiveTailContinuesWithTheRenewedToken() throws IOException {
        provider.control("{\"lifetime\": 4}");
        ingest("shop-live", "stored");
        signIn("#/logs?q=from+shop-live&view=tail", "shop").waitForText("#tail .line", "stored");
        ingest("shop-live", "before");
        browser.waitForText("#tail .line", "before");

        // Only a request that has ended has a timing entry.
        String endedTails =
                """
                return performance.getEntriesByType('resource').some(({name}) => name.includes('/v1/tail'));
                """;
        browser.script("performance.clearResourceTimings()");
        provider.control("{\"lifetime\": 3600}");
        browser.waitUntil(() -> assertThat(browser.script(endedTails)).isEqualTo(true));
        ingest("shop-live", "after");

        browser.waitForText("#tail .line", "after").waitForText("#tail [role=status]", "Live");
        assertThat(browser.texts("#tail .line")).containsExactly("after", "before", "stored");
        assertThat(browser.texts("dialog, #expired, main [role=alert]")).isEmpty();
    }

    @Test
    void aSessionThatCannotBeRenewedExpiresAndReturnsToItsPage() throws IOException {
        provider.control("{\"lifetime\": 2, \"refreshTokens\": false}");
        signIn("#/vectors", "shop").waitForCount("#expired", 1);
        provider.control("{\"lifetime\": 3600}");

        // On a slow machine, a refused request has already opened the dialog.
        browser.script("document.getElementById('expired').click()");
        browser.waitForText(PROBLEM, "expired").click("#sign-in");
        browser.waitForText("#user", USER_NAME).waitForText("main", "shop-items");
    }

    @Test
    void theSessionRecoversAfterAnOutageOfTheProvider() throws IOException {
        provider.control("{\"lifetime\": 2}");
        signIn("#/usage", "shop").waitForText("#user", USER_NAME);
        provider.control("{\"down\": true}");
        browser.waitForCount("#expired", 1);

        provider.control("{\"down\": false, \"lifetime\": 3600}");
        browser.open(server.api(), "#/vectors").waitForText("#user", USER_NAME);
        browser.waitForText("main", "shop-items");
    }

    @Test
    void aRequestWithAnExpiredTokenIsRepeatedAfterARenewal() throws IOException {
        provider.control("{\"staleTokens\": 1}");
        signIn("#/vectors", "shop").waitForText(PROBLEM, "rejected").press(Keys.ESCAPE);
        // The renewal is now overdue, as after the computer has slept.
        browser.script("sessionStorage.setItem('lynse.renew', 0)");

        browser.reload().waitForText("main", "shop-items").waitForCount("dialog", 0);
    }

    @Test
    void anErrorOfTheProviderIsShownAsText() throws IOException {
        signIn("#/vectors", "refused")
                .waitForText(PROBLEM, "The account is <b>locked</b> (access_denied)");
        assertThat(browser.url()).endsWith("/console/#/vectors");

        provider.control("{\"down\": true}");
        browser.click("#sign-in").waitForText(PROBLEM, "Sign-in at 127.0.0.1");
        browser.waitUntil(() ->
                assertThat(browser.texts(PROBLEM).toString())
                        .contains("failed")
                        .doesNotContain("locked"));
        browser.type(KEY_FIELD, ADMIN, Keys.ENTER).waitForText("main", "payroll-items");
        assertThat(browser.texts("#user")).isEmpty();
    }

    @Test
    void aResponseThatTheTabDidNotRequestIsRefused() {
        browser.open(server.api(), "?code=unknown&state=unknown").waitForText(PROBLEM, "failed");
        assertThat(browser.url()).endsWith("/console/");
    }

    @Test
    void aTokenForAnotherAudienceIsReportedAndNotRenewed() throws IOException {
        JsonNode before =
                provider.control(
                        "{\"audience\": \"<b>other</b>\", \"audienceParameter\": \"ignored\"}");
        signIn("", "shop").waitForText(PROBLEM, "--oidc-audience");
        browser.waitForText(PROBLEM, "'<b>other</b>'");
        assertThat(provider.count("renewals")).isEqualTo(before.path("renewals").asInt());
        assertThat(provider.count("authorizations"))
                .isEqualTo(before.path("authorizations").asInt() + 2);
    }

    @Test
    void theAudienceIsRequestedFromAProviderThatRequiresIt() throws IOException {
        provider.control("{\"audienceParameter\": \"required\"}");
        signIn("#/vectors", "shop").waitForText("main", "shop-items");
        assertThat(browser.url()).endsWith("/console/#/vectors");
        assertThat(browser.texts("dialog")).isEmpty();
    }

    @Test
    void anOpaqueTokenIsReported() throws IOException {
        provider.control("{\"opaqueTokens\": true, \"audienceParameter\": \"ignored\"}");
        signIn("", "shop").waitForText(PROBLEM, "opaque");
    }

    @Test
    void signOutPostsTheIdTokenAndFollowsARedirectToAnotherOrigin() throws IOException {
        int signOuts =
                provider.control("{\"signOutPath\": \"/v1/logout\"}").path("signOuts").asInt();
        signIn("#/usage", "shop").waitForText("#user", USER_NAME);

        browser.click("#sign-out").waitForCount("#sign-in", 1);

        assertThat(provider.count("signOuts")).isEqualTo(signOuts + 1);
        assertThat(browser.script("return JSON.stringify(sessionStorage)"))
                .asString()
                .doesNotContain(tokens());
        assertNoTokenOutsideTheSessionStorage();
    }

    @Test
    void signOutAtAuthentikUsesNeitherAFormNorARedirectUri() throws IOException {
        provider.control("{\"signOutPath\": \"/application/o/lynse/end-session/\"}");
        signIn("#/usage", "shop").waitForText("#user", USER_NAME);

        browser.click("#sign-out").waitForCount("#signed-out", 1);
        browser.open(server.api(), "").waitForCount("#sign-in", 1);
        assertNoTokenOutsideTheSessionStorage();
    }

    @Test
    void theSignOutPageAloneReturnsToTheConsole() {
        browser.open(server.api(), "sign-out.html").waitForCount("#sign-in", 1);
    }

    @Test
    void aUserWithoutAKnownGroupGetsNoPages() {
        signIn("#/logs", "visitor")
                .waitForText("main", "no access")
                .waitForText("#user", "Visitor");
        assertThat(browser.texts("main [role=alert]").getFirst()).contains("group", "'visitors'");
        assertThat(browser.texts("#top nav a")).isEmpty();
        browser.click("#sign-out").click("#confirm").waitForCount("#sign-in", 1);
    }

    @Test
    void aMonitorKeySeesTheClusterAndNoData() {
        browser.open(server.api(), "#/vectors").type(KEY_FIELD, MONITOR, Keys.ENTER);
        browser.waitForCount("#timeline", 1).waitForCount("main .loading", 0);
        assertThat(browser.texts("#top nav a")).containsExactly("Cluster", "Usage");
        assertThat(browser.texts("main [role=alert]")).isEmpty();
        browser.click("#top nav a", "Usage").waitForText("main table", "prometheus");
        assertThat(browser.texts("main [role=alert]")).isEmpty();
        assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");
    }

    @Test
    void thePolicyAddsOnlyConnectionsToTheProvider() throws IOException {
        assertThat(policy(server.api()))
                .isEqualTo(
                        policy(browser.server())
                                .replace(
                                        "connect-src 'self'",
                                        "connect-src 'self' " + provider.issuer()));
    }

    @Test
    void aServerWithoutSignInDoesNotLoadTheLibrary() {
        browser.open("#/usage").waitForCount(".page-usage", 1);
        assertThat(requestedUrls()).contains("sign-in.json").doesNotContain("oidc", "session.js");
    }

    private Browser signIn(String page, String user) {
        browser.open(server.api(), page);
        return chooseUser(user);
    }

    private Browser chooseUser(String user) {
        return browser.click("#sign-in").click("#users button", user);
    }

    private void assertNoTokenOutsideTheSessionStorage() throws IOException {
        String stored =
                String.valueOf(
                        browser.script("return JSON.stringify(localStorage) + document.cookie"));
        assertThat(stored + requestedUrls() + provider.control("{}").path("urls"))
                .doesNotContain(tokens());
    }

    private String requestedUrls() {
        return String.valueOf(
                browser.script("return performance.getEntries().map(({name}) => name).join()"));
    }

    private static String[] tokens() throws IOException {
        return provider.control("{}")
                .path("tokens")
                .valueStream()
                .map(JsonNode::asString)
                .toArray(String[]::new);
    }

    private static String policy(Api api) throws IOException {
        return api.get("/console/").headers().firstValue("Content-Security-Policy").orElseThrow();
    }

    private static void ingest(String stream, String line) throws IOException {
        server.api()
                .withKey(ADMIN)
                .send("POST", "/api/v1/ingest/raw", Map.of("X-Index", stream), line.getBytes(UTF_8))
                .orFail("ingest");
    }
}
