package io.lynse.query.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.query.api.QueryException;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.syntax.QueryEnvironment;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

class CommandsTest {
    static Stream<Commands.Command> commands() {
        return Commands.all().values().stream();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theExampleParsesToStagesOfItsCommand(Commands.Command command) {
        ParsedQuery query = QueryParser.parse("| " + command.example());

        assertThat(query.main().commands()).isNotEmpty().containsOnly(command.name());
        assertThat(query.version()).isEqualTo(Commands.RELEASED.contains(command.name()) ? 1 : 3);
    }

    @Test
    void aLiveTailAcceptsTheCommandsThatItsErrorSuggests() {
        QueryException error = Objects.requireNonNull(liveTailError("stats"));
        List<String> suggested =
                Stream.of(Objects.requireNonNull(error.suggestion()).split("\\W+", -1))
                        .filter(Commands.RELEASED::contains)
                        .toList();

        assertThat(error).hasMessageContaining("'stats'");
        assertThat(suggested).isNotEmpty().allMatch(name -> liveTailError(name) == null);
    }

    private static @Nullable QueryException liveTailError(String command) {
        String text = "| " + Objects.requireNonNull(Commands.all().get(command)).example();
        return catchThrowableOfType(
                QueryException.class,
                () -> QueryPlanner.planLive(text, QueryEnvironment.DEFAULT, RowOrder.ARRIVAL));
    }
}
