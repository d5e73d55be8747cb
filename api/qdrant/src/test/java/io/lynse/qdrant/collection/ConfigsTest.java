package io.lynse.qdrant.collection;

import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsDiff;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigsTest {
    @Test
    void updateChangesOnlyTheGivenSettings() {
        CollectionConfig before =
                create(
                        """
                        hnsw_config{m:8} quantization_config{binary{}}
                        metadata{key:'kept' value{bool_value:true}} metadata{key:'gone' value{bool_value:true}}
                        """);

        CollectionConfig after =
                Configs.updated(
                        before,
                        parse(
                                UpdateCollection.class,
                                """
                                hnsw_config{ef_construct:50} quantization_config{disabled{}} params{replication_factor:2}
                                metadata{key:'gone' value{null_value:NULL_VALUE}}
                                """));

        assertThat(after)
                .isEqualTo(
                        create(
                                """
                                hnsw_config{m:8 ef_construct:50} replication_factor:2
                                metadata{key:'kept' value{bool_value:true}}
                                """));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    hnsw_config{m:8} | hnsw_config{ef_construct:9} memory:Cold | hnsw_config{m:8 ef_construct:9} memory:Cold
                    hnsw_config{m:8} | hnsw_config{} | hnsw_config{m:8}
                    size:2 | hnsw_config{} | size:2
                    quantization_config{binary{}} | quantization_config{scalar{type:Int8}} | quantization_config{scalar{type:Int8}}
                    size:2 quantization_config{binary{}} | quantization_config{disabled{}} | size:2
                    """)
    void mergesTheSettingsOfAVector(String before, String diff, String after) {
        assertThat(
                        Configs.updated(
                                parse(VectorParams.class, before),
                                parse(VectorParamsDiff.class, diff)))
                .isEqualTo(parse(VectorParams.class, after));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    shard_number:0 | 422 | shard_number
                    replication_factor:0 | 422 | replication_factor
                    hnsw_config{ef_construct:3} | 422 | hnsw_config.ef_construct
                    payload{memory:Pinned} | 422 | payload.memory
                    wal_config{wal_capacity_mb:0} | 422 | wal_config.wal_capacity_mb
                    optimizers_config{deleted_threshold:nan} | 422 | optimizers_config.deleted_threshold
                    quantization_config{scalar{type:Int8 quantile:0.4}} | 422 | quantization_config.scalar.quantile
                    sharding_method:Custom | 400 | does not support shard keys
                    strict_mode_config{enabled:true max_resident_memory_percent:90} | 400 | does not support strict_mode_config.max_resident_memory_percent
                    strict_mode_config{enabled:true read_rate_limit:0} | 422 | strict_mode_config.read_rate_limit
                    strict_mode_config{enabled:true sparse_config{sparse_config{key:'s' value{max_length:0}}}} | 422 | sparse_config.s.max_length
                    """)
    void rejectsInvalidSettings(String request, int status, String field) {
        assertRejected(() -> create(request), status, field);
    }

    @Test
    void updatesAreValidated() {
        assertRejected(
                () ->
                        Configs.updated(
                                Configs.DEFAULTS,
                                parse(
                                        UpdateCollection.class,
                                        "strict_mode_config{enabled:true max_query_limit:0}")),
                422,
                "max_query_limit");
        assertRejected(
                () ->
                        Configs.updated(
                                VectorParams.getDefaultInstance(),
                                parse(VectorParamsDiff.class, "memory:Pinned")),
                422,
                "vectors.memory");
    }

    private static CollectionConfig create(String request) {
        return Configs.created(parse(CreateCollection.class, request));
    }
}
