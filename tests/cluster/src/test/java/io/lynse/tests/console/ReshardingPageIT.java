package io.lynse.tests.console;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.FullDiskCluster;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Reshardings on the console's Cluster page. */
@ExtendWith(SharedServers.class)
class ReshardingPageIT {
    private static final String SHARDS = "dialog [name=shards]";

    @RegisterExtension final Browser browser = new Browser();

    @Test
    void aCollectionsPageLeadsToItsResharding(SharedLayouts layouts) throws IOException {
        Api api = layouts.server(Layout.COORDINATOR).api();
        FullDiskCluster.storeInOneShard(
                api, Map.of("database_name", "a-reshard", "collection_name", "docs"));

        browser.open(api, "#/vectors?collection=a-reshard/docs")
                .click("#facts #reshard")
                .type(SHARDS, "2", Keys.ENTER)
                .waitForText("#reshardings", "a-reshard/docs from 1 to 2 shards")
                // The list is sorted by name.
                .click("#reshardings li:first-child button", "Finish…")
                .click("dialog button", "Drop old shards")
                .waitForText("#timeline", "a-reshard/docs from 1 to 2 shards is complete");
    }

    @Test
    void aRefusalIsShownAndAForcedReshardingIsCancelled(@TempDir Path directory)
            throws IOException {
        String name = "a&lt;b ${x} 'é'";
        var collection = Map.of("database_name", "db", "collection_name", name);
        try (var cluster = FullDiskCluster.start(directory, collection)) {
            browser.open(cluster.api(), "#/cluster");
            openDialog("db/" + name)
                    .type(SHARDS, "2", Keys.ENTER)
                    .waitForText("#outcomes .critical", cluster.nodes().uris().get(1));

            openDialog("db/" + name)
                    .click("dialog [name=force]")
                    .type(SHARDS, "2", Keys.ENTER)
                    .waitForText("#reshardings", "db/" + name + " from 1 to 2 shards")
                    .click("#reshardings button", "Cancel…")
                    .click("dialog button", "Stop resharding")
                    .waitForText("#timeline", "was cancelled")
                    .waitForCount("#reshardings button", 0);
        }
    }

    private Browser openDialog(String collection) {
        return browser.click("#reshard").type("dialog [name=collection]", collection);
    }
}
