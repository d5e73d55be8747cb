package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;

/** Operates and watches clusters of real processes through the console's Cluster page. */
class ClusterPageE2E {

    private static final String SWITCH_OVER = "#groups [aria-label^='Switch over']";
    private static final String CONFIRM = "dialog [type=submit]";

    @RegisterExtension final Browser browser = new Browser();

    @Test
    void switchesOverOnlyAfterConfirmationAndShowsAFailoverLive() throws IOException {
        try (Cluster cluster =
                Cluster.builder("console-groups").group("a", "b").metadataOwners("a").build()) {
            cluster.start().awaitWritable();
            String a = cluster.node("a").uri();
            String b = cluster.node("b").uri();
            open(cluster.api());
            awaitMember(a, "primary");
            awaitMember(b, "in sync");
            assertThat(browser.texts("#nodes button")).as("drain buttons").isEmpty();
            browser.waitUntil(() ->
                    assertThat(browser.texts("#nodes td.number"))
                            .as("heap and free disk space")
                            .hasSize(4)
                            .allMatch(size -> size.matches("[0-9.,]+ [MGT]iB")));
            long epoch = group(cluster.api()).path("primary_epoch").asLong();

            browser.click(SWITCH_OVER).waitForText("dialog", b).press(Keys.ESCAPE);
            browser.waitForCount("dialog", 0).click(SWITCH_OVER).click("dialog button", "Cancel");
            awaitRefresh();
            assertThat(browser.texts("#outcomes .notice")).isEmpty();
            assertThat(browser.texts(SWITCH_OVER + ":focus")).hasSize(1);
            assertThat(group(cluster.api()).path("primary_epoch").asLong()).isEqualTo(epoch);

            browser.click(SWITCH_OVER).click(CONFIRM).waitForText("#outcomes .good", b);
            assertThat(group(cluster.api()).path("primary").asString()).isEqualTo(b);
            awaitMember(b, "primary");
            awaitMember(a, "in sync");
            browser.waitForText("#timeline [data-type=switchover]", b);

            cluster.node("b").kill();

            awaitFailover(b, a);
            browser.waitForText("#problems .first-step", "Start " + b)
                    .waitForCount("#problems summary", 1);
            assertThat(browser.texts("#problems pre")).as("visible commands").isEmpty();
            browser.click("#problems summary");
            awaitRefresh();
            browser.waitForText("#problems details", "permanently lost")
                    .waitForText("#problems pre", "remove-replica");
            assertThat(group(cluster.api()).path("primary").asString()).isEqualTo(a);
            browser.click(SWITCH_OVER).waitForText("#outcomes .warning", "not possible");
        }
    }

    /** With a single group, the placement has no reason to move the primary. */
    @Test
    void drainsRebuildsAndShowsAFailoverOnEqualNodes() throws IOException {
        try (EqualCluster cluster = new EqualCluster("console-equal", 3, 1).start()) {
            open(cluster.node(0).api());
            browser.waitForCount("#groups [data-state='in sync']", 2)
                    .waitForCount("#groups [data-state=primary]", 1);
            String primary = primaryOnPage();
            Node observer =
                    cluster.nodes().stream()
                            .filter(node -> !node.name().equals(primary))
                            .findFirst()
                            .orElseThrow();
            open(observer.api());

            browser.click("[aria-label='Drain node-1']")
                    .click(CONFIRM)
                    .waitForText("#outcomes .critical", "set-replication-factor");

            browser.click("#groups [aria-label^=Rebuild]")
                    .click(CONFIRM)
                    .waitForText("#outcomes .good", "rebuild")
                    .waitForText("#timeline [data-type=replica_stale]", observer.name());
            EqualCluster.awaitHealthy(observer, 3);
            browser.waitForCount("#groups [data-state='in sync']", 2);

            cluster.nodes().stream()
                    .filter(node -> node.name().equals(primary))
                    .forEach(Node::kill);

            awaitMember(primary, "down");
            browser.waitForCount("#groups [data-state=primary]", 1);
            awaitFailover(primary, primaryOnPage());
        }
    }

    /** Opens the page, and sets a variable that a reload would delete. */
    private void open(Api server) {
        browser.open(server, "#/cluster").waitForText("#health", "healthy");
        browser.script("window.neverReloaded = true");
    }

    private void awaitFailover(String killed, String promoted) {
        awaitMember(killed, "down");
        awaitMember(promoted, "primary");
        browser.waitForText("#health", "degraded")
                .waitForText("#problems [data-code=node_not_healthy]", killed)
                .waitForText("#nodes [data-node='%s']".formatted(killed), "down")
                .waitForText("#timeline [data-type=failover]", promoted);
        assertThat(browser.script("return window.neverReloaded")).isEqualTo(true);
    }

    private void awaitMember(String node, String state) {
        browser.waitForCount("#groups [data-node='%s'][data-state='%s']".formatted(node, state), 1);
    }

    private void awaitRefresh() {
        List<String> before = browser.texts("#updated");
        browser.waitUntil(() -> assertThat(browser.texts("#updated")).isNotEqualTo(before));
    }

    private String primaryOnPage() {
        return String.valueOf(
                browser.script(
                        "return document.querySelector('[data-state=primary]').dataset.node"));
    }

    private static JsonNode group(Api server) throws IOException {
        return server.clusterInfo().at("/shard_groups/0");
    }
}
