package io.lynse.model.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

class CollectionPropertiesTest {

    @Test
    void aChangeKeepsOtherKeysAndSetsAfterItRemoves() {
        var change =
                new PropertyChange(
                        CollectionProperties.of(Map.of("b", "new")), List.of("b", "c", "missing"));
        assertThat(
                        change.applyTo(
                                        CollectionProperties.of(
                                                Map.of("a", "1", "b", "2", "c", "3")))
                                .values())
                .isEqualTo(Map.of("a", "1", "b", "new"));
    }

    @Test
    void theSizeLimitCountsKeysAndValuesInUtf8() {
        String value = "é".repeat(CollectionProperties.BYTES_MAX / 2 - 1);
        assertThat(CollectionProperties.of(Map.of("ab", value)).bytes())
                .isEqualTo(CollectionProperties.BYTES_MAX);
        assertRejected(() -> CollectionProperties.of(Map.of("abc", value)));
    }

    @Test
    void theCountLimitAppliesToTheResultOfAChange() {
        var values = new HashMap<String, String>();
        for (int i = 0; i < CollectionProperties.COUNT_MAX; i++) values.put("k" + i, "");
        var full = CollectionProperties.of(values);
        var extra = CollectionProperties.of(Map.of("extra", ""));
        assertThat(new PropertyChange(extra, List.of("k0")).applyTo(full).values())
                .hasSize(CollectionProperties.COUNT_MAX);
        assertRejected(() -> new PropertyChange(extra, List.of()).applyTo(full));
    }

    @Test
    void rejectsAnEmptyKeyAndAnUnpairedSurrogate() {
        assertRejected(() -> CollectionProperties.of(Map.of("", "a")));
        assertRejected(() -> CollectionProperties.of(Map.of("a", String.valueOf((char) 0xD800))));
    }

    @Test
    void aDefinitionRejectsInvalidVectorFields() {
        for (List<VectorField> fields :
                List.of(
                        List.of(field("a", 1), field("a", 1)),
                        List.of(field("default", 1)),
                        List.of(field("a", 0)))) {
            assertRejected(() ->
                    new CollectionDefinition(
                            new CollectionSpec(1, ElementType.FLOAT32, null),
                            IndexMode.DEFAULT,
                            IndexParameters.NONE,
                            fields,
                            Map.of()));
        }
    }

    private static VectorField field(String name, int dimension) {
        return new VectorField(
                name, dimension, ElementType.FLOAT32, IndexMode.DEFAULT, IndexParameters.NONE);
    }

    private static void assertRejected(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }
}
