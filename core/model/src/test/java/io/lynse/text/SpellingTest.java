package io.lynse.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class SpellingTest {

    private static final List<String> KNOWN =
            List.of(
                    "port",
                    "root",
                    "replicas",
                    "primary",
                    "primary_epoch",
                    "api_key",
                    "json_limit_mb");

    @ParameterizedTest
    @CsvSource({
        "replica,replicas",
        "prot,port",
        "primry,primary",
        "apiKey,api_key",
        "API-KEY,api_key",
        "json_limit,json_limit_mb",
        "primary_epoc,primary_epoch"
    })
    void suggestsTheClosestName(String typed, String expected) {
        assertThat(Spelling.suggestion(typed, KNOWN)).contains("'" + expected + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "comment", "password"})
    void suggestsNothingForAnUnrelatedName(String typed) {
        assertThat(Spelling.suggestion(typed, KNOWN)).isEmpty();
    }
}
