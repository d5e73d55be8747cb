package io.lynse.query.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Objects;

class CommandKindTest {
    @ParameterizedTest
    @CsvSource({
        "EVENT, search where eval rex parse fillnull matchpattern",
        "ROW, bin table fields rename dedup",
        "AGGREGATE, stats timechart top rare patterns",
        "WRITE, delete outputlookup",
        "SOURCE, inputlookup multisearch",
        "OTHER, sort head tail cluster"
    })
    void commandsHaveTheirKind(CommandKind kind, String names) {
        for (String name : names.split(" ", -1))
            assertThat(CommandKind.of(Objects.requireNonNull(Commands.all().get(name))))
                    .as(name)
                    .isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "secret | delete, true",
        "secret | DELETE -- note, true",
        "delete, false",
        "\"| delete\" | head, false"
    })
    void aQueryWritesIfItHasSuchACommand(String query, boolean writes) {
        assertThat(CommandKind.writes(query)).isEqualTo(writes);
    }
}
