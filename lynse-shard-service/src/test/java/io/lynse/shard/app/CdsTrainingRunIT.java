package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.Engine;
import io.lynse.shard.metadata.MetadataOwner;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/**
 * Checks that the CDS training run completes. Its effect on startup time is measured in
 * docs/benchmarks.md.
 */
class CdsTrainingRunIT {

    @Test
    void becomesOwnerAndPrimaryAndWrites(@TempDir Path directory) {
        try (var node = RunningNode.start(directory)) {
            CdsTrainingRun.exercise(node.context);
            assertThat(node.context.getBean(MetadataOwner.class).describe().getRole())
                    .isEqualTo("leader");
            assertThat(node.context.getBean(Engine.class).catalog().databases())
                    .containsExactly("training");
            assertThatThrownBy(() -> CdsTrainingRun.exercise(node.context))
                    .as("must not run on existing data")
                    .hasMessageContaining("not a new directory");
        }
    }
}
