package io.lynse.qdrant.collection;

import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.version.FormatLevel;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

class DenseIndexTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    hnsw_config{m:16 ef_construct:100} | '' | HNSW-IP {}
                    hnsw_config{m:8 ef_construct:50} | hnsw_config{m:32} | HNSW-IP {m=32, ef_construction=50}
                    hnsw_config{m:18446744073709551615 ef_construct:9999} | '' | HNSW-IP {m=512, ef_construction=3200}
                    hnsw_config{m:0} | distance:Cosine on_disk:true | FLAT-COS-SQ8 {}
                    hnsw_config{m:0} | distance:Manhattan | FLAT-L1 {}
                    hnsw_config{m:0} | hnsw_config{m:16} | HNSW-IP {}
                    hnsw_config{m:8} | multivector_config{} on_disk:true | FLAT-IP {}
                    '' | on_disk:true | HNSW-IP {on_disk=1}
                    '' | memory:Cold | HNSW-IP {on_disk=1}
                    '' | on_disk:true memory:Cached | HNSW-IP {}
                    hnsw_config{on_disk:true} | '' | HNSW-IP {on_disk=1}
                    hnsw_config{memory:Cold} | hnsw_config{on_disk:false} | HNSW-IP {}
                    quantization_config{binary{always_ram:true}} | '' | HNSW-IP {on_disk=1}
                    quantization_config{product{}} | '' | HNSW-IP {on_disk=1}
                    quantization_config{turboquant{bits:Bits2}} | '' | HNSW-IP {on_disk=1}
                    quantization_config{turboquant{}} | '' | HNSW-IP {}
                    quantization_config{binary{}} | quantization_config{scalar{}} | HNSW-IP {}
                    quantization_config{scalar{}} | on_disk:true | HNSW-IP {on_disk=1}
                    quantization_config{scalar{always_ram:true}} | on_disk:true | HNSW-IP {}
                    quantization_config{scalar{memory:Pinned}} | memory:Cold | HNSW-IP {}
                    """)
    void settingsSelectTheIndex(String collection, String vector, String expected) {
        var config = Configs.created(parse(CreateCollection.class, collection));
        var params = parse(VectorParams.class, "distance:Dot " + vector);
        assertThat(text(DenseIndex.of(config, params, FormatLevel.VECTOR_STORAGE.number())))
                .isEqualTo(expected);
    }

    /** The stored settings differ from the index, as after an upgrade or a native change. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    HNSW-L2 | hnsw_config{m:0} on_disk:true | hnsw_config{payload_m:8} | HNSW-L2 {m=24, ef_search=9}
                    HNSW-L2 | hnsw_config{m:0} | hnsw_config{m:8} | HNSW-L2 {m=24, ef_search=9}
                    HNSW-L2 | hnsw_config{m:0} | hnsw_config{on_disk:true} | HNSW-L2 {m=24, ef_search=9, on_disk=1}
                    HNSW-L2 | on_disk:true | hnsw_config{m:16 ef_construct:50} | HNSW-L2 {ef_construction=50, ef_search=9}
                    HNSW-L2 | '' | vectors_config{params{hnsw_config{m:0}}} | FLAT-L2-SQ8 {}
                    FLAT-L2-SQ8 | on_disk:true | hnsw_config{m:8} | HNSW-L2 {m=8, on_disk=1}
                    FLAT-L2-SQ8 | '' | hnsw_config{ef_construct:50 on_disk:true} | FLAT-L2-SQ8 {}
                    FLAT-L2 | '' | hnsw_config{m:8} | FLAT-L2 {}
                    IVF-L2 | '' | hnsw_config{m:0 on_disk:true} | IVF-L2 {}
                    DISKANN-L2 | '' | hnsw_config{m:8 on_disk:true} | DISKANN-L2 {on_disk=1}
                    """)
    void updateChangesOnlyWhatItNames(
            String modeText, String vector, String update, String expected) {
        IndexMode mode = IndexMode.parse(modeText).orElseThrow();
        var before =
                new DenseIndex(mode, IndexParameters.of(mode, Map.of("m", 24, "ef_search", 9)));
        var request = parse(UpdateCollection.class, update);
        var diff = request.getVectorsConfig().getParams();
        var params = Configs.updated(parse(VectorParams.class, "distance:Dot " + vector), diff);

        DenseIndex after =
                before.updated(
                        DenseIndex.namedBy(request, diff, params),
                        Configs.updated(Configs.DEFAULTS, request),
                        params,
                        FormatLevel.VECTOR_STORAGE.number());

        assertThat(text(after)).isEqualTo(expected);
    }

    private static String text(DenseIndex index) {
        return index.mode().text() + " " + index.parameters().byName();
    }
}
