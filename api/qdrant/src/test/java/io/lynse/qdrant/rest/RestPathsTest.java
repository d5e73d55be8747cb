package io.lynse.qdrant.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestPathsTest {
    private static final RestPaths PATHS =
            new RestPaths(RestRoutes.all().stream().map(RestRoute::path).toList());

    @ParameterizedTest
    @CsvSource({
        "/, /",
        "///, /",
        "/collections/, /collections",
        "/collections//, /collections",
        "//collections//a///points/, /collections/a/points",
        "/collections/points/, /collections/points",
        "/collections/a/index/, /collections/a/index",
        "/collections/a%20b;c/, /collections/a%20b%3Bc"
    })
    void removesRepeatedAndTrailingSlashes(String given, String expected) {
        assertThat(PATHS.normalize(given)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/collections//index/",
                "//collections///vectors/",
                "/collections//points",
                "/collections//exists"
            })
    void keepsAnEmptyCollectionName(String path) {
        assertThat(PATHS.normalize(path)).isEqualTo(path);
    }
}
