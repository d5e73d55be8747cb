package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.wire.v1.DeclareIndexesRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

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

    private static DeclareIndexesRequest request(long metaEpoch, long hash) {
        return DeclareIndexesRequest.newBuilder()
                .setMetaEpoch(metaEpoch)
                .setDeclarationsHash(hash)
                .build();
    }
}
