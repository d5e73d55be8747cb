package io.lynse.coordinator.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.RestoreSettings;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

class StoredFormationIT {
    private static final ClusterConfig CLUSTER =
            ClusterConfigFile.parse(
                    Path.of("cluster.json"),
                    """
                    {"shard_groups": [{"name": "sg0", "primary": "http://127.0.0.1:7638"}]}
                    """);
    private static final RestoreSettings NO_RESTORE = new RestoreSettings(false, "", false);

    @TempDir Path directory;

    @Test
    void aClusterFormsOnlyIfTheStoreIsReadable() throws IOException {
        Path root = directory.resolve("store");
        var formation =
                new StoredFormation(
                        CLUSTER,
                        ConfiguredStore.of(new DirectoryObjectStore(root)),
                        NO_RESTORE,
                        () -> FormatLevel.CURRENT.number());
        assertThat(formation.create(UUID.randomUUID()).groups()).hasSize(1);
        Files.delete(root);
        assertThatThrownBy(() -> formation.create(UUID.randomUUID()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(root.toString());
    }

    @Test
    void noClusterFormsWhileTheStoreIsUnreachable() {
        var unreachable =
                (ObjectStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ObjectStore.class},
                                (_, _, _) -> {
                                    throw new ObjectStoreException(
                                            ObjectStoreException.StoreFailure.UNAVAILABLE,
                                            "timed out",
                                            null);
                                });
        var formation =
                new StoredFormation(
                        CLUSTER,
                        ConfiguredStore.of(unreachable),
                        NO_RESTORE,
                        () -> FormatLevel.CURRENT.number());
        assertThatThrownBy(() -> formation.create(UUID.randomUUID()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        waiting ->
                                assertThat(waiting.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
    }

    @Test
    void aRestoreNeedsAStoreWithData() {
        for (ConfiguredStore store :
                List.of(
                        ConfiguredStore.NONE,
                        ConfiguredStore.of(new DirectoryObjectStore(directory)))) {
            var formation =
                    new StoredFormation(
                            CLUSTER,
                            store,
                            new RestoreSettings(true, "", false),
                            () -> FormatLevel.CURRENT.number());
            assertThatThrownBy(formation::verify)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("--restore-from-bucket");
        }
    }
}
