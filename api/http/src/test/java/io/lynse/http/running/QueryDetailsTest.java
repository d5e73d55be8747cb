package io.lynse.http.running;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryDetailsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token=secret | delete",
                "token=secret|DELETE",
                "token=secret | delete | head 1",
                "token=\"secret | delete",
                "a | append [search token=secret | delete]"
            })
    void hidesADeletionEvenIfItIsInvalid(String text) {
        assertThat(QueryDetails.ofLogQuery(text).text()).isEqualTo(QueryDetails.HIDDEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"method=DELETE | stats count", "\"| delete\"", "a | no_such_command"})
    void showsOtherQueries(String text) {
        assertThat(QueryDetails.ofLogQuery(text).text()).isEqualTo(text);
    }

    @Test
    void truncatesALongTextBetweenCharactersAndHidesALongDeletion() {
        String start = "x".repeat(QueryDetails.TEXT_CHARS_MAX - 1);

        assertThat(QueryDetails.ofLogQuery(start + "\uD83D\uDE00").text()).isEqualTo(start + "...");
        assertThat(QueryDetails.ofLogQuery(start + " | delete").text())
                .isEqualTo(QueryDetails.HIDDEN);
    }
}
