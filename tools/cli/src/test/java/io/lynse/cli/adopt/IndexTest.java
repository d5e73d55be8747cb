package io.lynse.cli.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.node.JsonNodeFactory;

class IndexTest {

    @ParameterizedTest
    @CsvSource({
        // source, destination, main vector, has rows, result; the number is the parameter m
        "HNSW-L2 12,  FLAT-IP,    true,  true,  HNSW-L2 12",
        "HNSW-L2 12,  FLAT-L2,    true,  true,  HNSW-L2 12",
        "HNSW-L2 12,  HNSW-L2 32, true,  true,  HNSW-L2 32",
        "HNSW-L2 12,  IVF-L2,     true,  true,  IVF-L2",
        "DiskANN-COS, FLAT-IP,    true,  false, FLAT-COS",
        "DiskANN-COS, FLAT-COS,   true,  false, FLAT-COS",
        "FLAT-COS-PQ, FLAT-IP,    true,  false, FLAT-COS-PQ",
        "HNSW-L2 12,  HNSW-L2,    false, true,  HNSW-L2 12",
        "HNSW-L2 12,  HNSW-L2,    false, false, HNSW-L2",
        "HNSW-L2,     FLAT-IP,    false, true,  FLAT-IP"
    })
    void choosesTheIndexOfTheDestination(
            String source, String destination, boolean isMain, boolean hasRows, String result) {
        assertThat(index(source).chooseForDestination(index(destination), isMain, hasRows))
                .isEqualTo(index(result));
    }

    private static Index index(String text) {
        int space = text.indexOf(' ');
        if (space < 0) return Index.withoutParams(text);
        int m = Integer.parseInt(text.substring(space + 1));
        return new Index(
                text.substring(0, space), JsonNodeFactory.instance.objectNode().put("m", m));
    }
}
