package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FieldPatternsTest {
    @AutoClose
    private final ExampleRows rows =
            new ExampleRows()
                    .add("http.code", 200, "http.path", "/a", "user", "ann", "a*", 1)
                    .add("http.code", 404, "items", "[{\"id\":1},{\"id\":2}]");

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    table http.*; {http.code=200, http.path=/a} {http.code=404}
                    fields "*code", user; {http.code=200, user=ann} {http.code=404}
                    table 'a*'; {a*=1} {}
                    head 5 | fields - h* *s a*; {user=ann} {}
                    table items{}.*; {} {items{}.id=[1, 2]}
                    table user as a, http.code as user; {a=ann, user=200} {user=404}
                    rename http.* as h_* user as who | table h* who; {h_code=200, h_path=/a, who=ann} {h_code=404}
                    rename *.* as *_* | table *code; {http_code=200} {http_code=404}
                    rename items{}.* as * | table id; {} {id=[1, 2]}
                    fields - items a* | fillnull; {http.code=200, http.path=/a, user=ann} {http.code=404, http.path=0, user=0}
                    fillnull value="-" | stats count by user; {count=1, user=-} {count=1, user=ann}
                    fillnull user | table user; {user=ann} {user=0}
                    stats max(none) as m | fillnull; {m=0}
                    """)
    void selectsFields(String commands, String expected) {
        assertThat(rows.text(commands)).isEqualTo(expected);
    }

    @Test
    void onlyAnUnderscoreRemovesOrRenamesInternalFields() {
        assertThat(rows.run("fields - *").rows().getFirst()).containsOnlyKeys("_time", "_raw");
        assertThat(rows.run("fields - _*").rows().getFirst()).doesNotContainKeys("_time", "_raw");
        assertThat(rows.run("rename * as x*").rows().getFirst()).containsKeys("_time", "xuser");
        assertThat(rows.run("table *").rows().getFirst()).containsKeys("_time", "user");
    }

    @Test
    void patternsApplyToTheColumnsOfATable() {
        String table = "stats count, max(http.code), values(user) by http.path | ";
        assertThat(rows.run(table + "table m* *").outcome().columns())
                .containsExactly("max(http.code)", "http.path", "count", "values(user)");
        assertThat(rows.run(table + "rename values(*) as * | fields - *http*").outcome().columns())
                .containsExactly("count", "user");
    }

    @Test
    void aRenameNeedsAsManyWildcardsOnBothSides() {
        rows.assertInvalid("rename a* as b", "rename a as b*", "rename *.* as *", "table a* as b");
    }
}
