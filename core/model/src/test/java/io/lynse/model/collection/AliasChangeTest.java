package io.lynse.model.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.AliasAction.Create;
import io.lynse.model.collection.AliasAction.Delete;
import io.lynse.model.collection.AliasAction.Rename;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class AliasChangeTest {

    private static final Map<String, String> ALIASES = Map.of("live", "v1", "next", "v2");

    static final List<Arguments> REJECTED =
            List.of(
                    arguments(
                            List.of(new Create("v1", "v2")),
                            new LynseError.AlreadyExists("collection", "v1")),
                    arguments(
                            List.of(new Create("a", "v3")),
                            new LynseError.NotFound("collection", "v3")),
                    arguments(
                            List.of(new Create("a", "live")),
                            new LynseError.NotFound("collection", "live")),
                    arguments(
                            List.of(new Rename("live", "v2")),
                            new LynseError.AlreadyExists("collection", "v2")),
                    arguments(
                            List.of(new Rename("live", "next")),
                            new LynseError.AlreadyExists("alias", "next")),
                    arguments(
                            List.of(new Delete("live"), new Rename("live", "a")),
                            new LynseError.NotFound("alias", "live")));

    @ParameterizedTest
    @FieldSource("REJECTED")
    void rejects(List<AliasAction> actions, LynseError expected) {
        assertThat(error(ALIASES, actions)).contains(expected);
    }

    @Test
    void eachActionSeesTheEarlierOnes() {
        List<AliasAction> swap =
                List.of(
                        new Rename("live", "old"),
                        new Rename("next", "live"),
                        new Delete("missing"),
                        new Create("also", "v1"),
                        new Create("also", "v2"));
        assertThat(error(ALIASES, swap)).isEmpty();
        assertThat(new AliasChange("db", swap).changedCollections(ALIASES))
                .isEqualTo(
                        Map.of(
                                new CollectionName("db", "v1"),
                                List.of("old"),
                                new CollectionName("db", "v2"),
                                List.of("also", "live")));
    }

    @Test
    void theLimitAppliesToTheResult() {
        var full = new HashMap<String, String>();
        for (int i = 0; i < AliasChange.ALIASES_MAX; i++) full.put("a" + i, "v1");
        assertThat(error(full, List.of(new Create("b", "v1"))))
                .containsInstanceOf(LynseError.InvalidArgument.class);
        assertThat(error(full, List.of(new Create("b", "v1"), new Delete("a0")))).isEmpty();
    }

    @Test
    void theNumberOfActionsIsLimited() {
        for (int count : new int[] {0, AliasChange.ACTIONS_MAX + 1}) {
            assertThatThrownBy(() ->
                            new AliasChange("db", Collections.nCopies(count, new Delete("a"))))
                    .isInstanceOf(LynseException.class);
        }
    }

    private static Optional<LynseError> error(
            Map<String, String> aliases, List<AliasAction> actions) {
        return new AliasChange("db", actions)
                .validationError(aliases, name -> Set.of("v1", "v2").contains(name.collection()));
    }
}
