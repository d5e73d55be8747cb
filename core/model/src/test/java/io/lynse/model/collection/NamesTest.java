package io.lynse.model.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class NamesTest {

    @Test
    void trimsValidNames() {
        assertThat(Names.database("  db_1.x-Y ")).isEqualTo("db_1.x-Y");
        assertThat(Names.collection("c".repeat(128))).hasSize(128);
        assertThat(Names.collection(".hidden")).isEqualTo(".hidden");
        assertThat(new CollectionName(" db", "c ")).hasToString("db/c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "  ", ".", "..", "a..b", "a/b", "a\\b", "a b", "é", "a\0", "a\nb", "\u00A0",
                "con:", "~", "%2e"
            })
    void rejectsNamesThatAreUnsafeAsDirectoryNames(String name) {
        assertThatThrownBy(() -> Names.database(name))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                error ->
                                                        assertThat(error.field())
                                                                .isEqualTo("database_name")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Company Docs", "知识库", "user@example.com", "a..b", "50%;x=[1]", "😀"})
    void onlyCollectionsAndAliasesCanHaveAnyLetters(String name) {
        assertThat(Names.collection(name)).isEqualTo(name);
        assertThat(new CollectionName("db", name).formatLevel()).isEqualTo(FormatLevel.SCORERS);
        assertThat(new AliasChange("db", List.of(new AliasAction.Delete(name))).formatLevel())
                .isEqualTo(FormatLevel.SCORERS);
        assertThatThrownBy(() -> Names.stream(name)).isInstanceOf(LynseException.class);
    }

    @Test
    void theLengthOfACollectionNameIsInCodePoints() {
        assertThat(Names.collection("😀".repeat(255))).hasSize(510);
        assertThat(Names.formatLevel("c".repeat(128))).isEqualTo(FormatLevel.VECTORS);
        assertThat(Names.formatLevel("c".repeat(129))).isEqualTo(FormatLevel.SCORERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".",
                " .. ",
                "a/b",
                "a\\b",
                "a*",
                "a?",
                "a:b",
                "<a",
                "a>",
                "a|b",
                "a\"",
                "a\0",
                "a\nb",
                "a\u009Bb",
                "a\u2028b",
                "a\uD83D",
                "\uDE00a"
            })
    void rejectsReservedAndUnprintableCollectionNames(String name) {
        assertThatThrownBy(() -> Names.collection(name))
                .hasMessageStartingWith("Invalid argument: collection name cannot contain");
    }

    @Test
    void rejectsTooLongAndEmptyNames() {
        assertThatThrownBy(() -> Names.database("d".repeat(129)))
                .hasMessage("Invalid argument: database name cannot exceed 128 characters");
        assertThatThrownBy(() -> Names.collection("c".repeat(256)))
                .hasMessage("Invalid argument: collection name cannot exceed 255 characters");
        assertThatThrownBy(() -> Names.collection(" "))
                .hasMessage("Invalid argument: collection name cannot be empty");
    }
}
