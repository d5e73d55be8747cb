package io.lynse.qdrant.collection;

import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.SparseVectorParams;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.TreeMap;

class DefinitionsTest {
    @Test
    void firstDenseVectorIsTheMainVector() {
        CollectionDefinition definition =
                define(
                        """
                        vectors_config{params_map{
                          map{key:'text' value{size:4 distance:Euclid datatype:Uint8}}
                          map{key:'image' value{size:2 distance:Cosine}}}}
                        sparse_vectors_config{map{key:'words' value{modifier:Idf}}}
                        """);

        assertThat(definition.spec()).isEqualTo(new CollectionSpec(4, ElementType.FLOAT16, null));
        assertThat(IndexMode.parse("HNSW-L2")).contains(definition.indexMode());
        assertThat(definition.vectorFields()).map(VectorField::name).containsExactly("image");
        assertThat(definition.properties()).containsEntry("auto_compact", "true");
        var settings = new Settings(new TreeMap<>(definition.properties()));
        assertThat(settings.main()).isEqualTo("text");
        assertThat(settings.dense()).containsOnlyKeys("text", "image");
        assertThat(settings.sparse())
                .isEqualTo(Map.of("words", parse(SparseVectorParams.class, "modifier:Idf")));
    }

    @Test
    void unnamedVectorIsTheMainVectorInAnyPosition() {
        CollectionDefinition definition =
                define(
                        "vectors_config{params_map{map{key:'a' value{size:4 distance:Dot}}"
                                + " map{key:'' value{size:2 distance:Dot}}}}");

        assertThat(definition.spec().dimension()).isEqualTo(2);
        assertThat(definition.properties()).containsEntry(Settings.MAIN, "");
    }

    @Test
    void collectionWithoutDenseVectorsHasNoMainVector() {
        CollectionDefinition definition = define("sparse_vectors_config{map{key:'s' value{}}}");

        assertThat(definition.spec().dimension()).isEqualTo(1);
        assertThat(definition.properties()).doesNotContainKey(Settings.MAIN);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    vectors_config{params{size:0 distance:Dot}} | 422 | vectors.size
                    vectors_config{params{size:16385 distance:Dot}} | 400 | does not support vectors with more than
                    vectors_config{params{size:65537 distance:Dot}} | 422 | vectors.size
                    vectors_config{params{size:1}} | 400 | vectors.distance
                    vectors_config{params{size:1 distance:Dot multivector_config{comparator:7}}} | 400 | multivector_config.comparator
                    vectors_config{params{size:1 distance:Dot memory:Pinned}} | 422 | vectors.memory
                    vectors_config{params_map{map{key:'a' value{size:1 distance:Dot hnsw_config{ef_construct:3}}}}} | 422 | vectors.a.hnsw_config.ef_construct
                    vectors_config{params_map{map{key:'a' value{size:1 distance:Dot}}}} sparse_vectors_config{map{key:'a' value{}}} | 400 | duplicate found with 'a'
                    sparse_vectors_config{map{key:'' value{}}} | 400 | name cannot be empty
                    sparse_vectors_config{map{key:'s' value{index{datatype:Turbo4}}}} | 422 | sparse_vectors.s.index.datatype
                    """)
    void rejectsInvalidVectors(String request, int status, String field) {
        assertRejected(() -> define(request), status, field);
    }

    private static CollectionDefinition define(String request) {
        return Definitions.of(
                parse(CreateCollection.class, request), 0, FormatLevel.VECTOR_STORAGE.number());
    }
}
