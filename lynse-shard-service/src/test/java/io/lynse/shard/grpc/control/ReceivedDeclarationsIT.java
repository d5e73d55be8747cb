package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.wire.v1.DeclareIndexesRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

class ReceivedDeclarationsIT {
    @Test
    void ignoresACoordinatorWithOlderMetadata(@TempDir Path directory) {
        try (Engine engine = Engine.open(EngineSettings.builder(directory).build())) {
            var declarations = new ReceivedDeclarations(engine);
            declarations.accept(request(5, 50));
            declarations.accept(request(4, 40));
            assertThat(declarations.hash()).isEqualTo(50);
            declarations.accept(request(6, 0));
            assertThat(declarations.hash()).isZero();
        }
    }

    @Test
    void appliesChangesOnlyToTheirBase(@TempDir Path directory) {
        try (Engine engine = Engine.open(EngineSettings.builder(directory).build())) {
            var declarations = new ReceivedDeclarations(engine);
            declarations.accept(request(5, 50));

            var refused = declarations.accept(changes(7, 60, 70));
            assertThat(refused.getUpToDate()).isFalse();
            assertThat(refused.getDeclarationsHash()).isEqualTo(50);

            for (var request :
                    List.of(changes(6, 50, 60), changes(6, 50, 60), changes(4, 30, 40))) {
                assertThat(declarations.accept(request).getUpToDate()).isTrue();
                assertThat(declarations.hash()).isEqualTo(60);
            }
        }
    }

    private static DeclareIndexesRequest changes(long metaEpoch, long base, long hash) {
        return request(metaEpoch, hash).toBuilder().setBaseHash(base).build();
    }

    private static DeclareIndexesRequest request(long metaEpoch, long hash) {
        return DeclareIndexesRequest.newBuilder()
                .setMetaEpoch(metaEpoch)
                .setDeclarationsHash(hash)
                .build();
    }
}
