package io.lynse.model.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.model.collection.CollectionOptions;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexDeclaration.Bm25;
import io.lynse.model.index.IndexDeclaration.Field;
import io.lynse.model.index.IndexDeclaration.Use;
import io.lynse.model.text.Language;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class IndexPropertiesTest {
    private final CollectionProperties english = CollectionProperties.of(Map.of("language", "en"));
    private final IndexDeclaration.Decoder decoder = IndexProperties.decoder(english);

    @Test
    void aFieldCanHaveSeveralKindsOfIndex() {
        assertThat(decoder.decode("lynse.index.a.b", "time, geo"))
                .containsExactly(new Field("a.b", Use.TIMES), new Field("a.b", Use.GEO));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decoder.decode("lynse.index.a", "keyword"));
    }

    @Test
    void textSearchUsesTheLanguageOfTheCollection() {
        assertThat(decoder.decode("lynse.bm25.main", "title, body"))
                .containsExactly(new Bm25(List.of("title", "body"), Language.ENGLISH));
        assertThat(decoder.decode("lynse.bm25.all", "*"))
                .containsExactly(new Bm25(List.of(), Language.ENGLISH));
    }

    @Test
    void emptyValuesAndOtherPropertiesDeclareNothing() {
        assertThat(decoder.decode("lynse.index.a", "")).isEmpty();
        assertThat(decoder.decode("lynse.bm25.a", "")).isEmpty();
        assertThat(decoder.decode("owner", "value")).isEmpty();
    }

    @Test
    void selectsOnlyThePropertiesOnWhichIndexesDepend() {
        var all =
                CollectionProperties.of(
                        Map.of("language", "en", "owner", "a", "lynse.bm25.a", "*"));
        assertThat(IndexProperties.select(all).values())
                .containsOnlyKeys("language", "lynse.bm25.a");
        assertThat(IndexProperties.select(english).values()).isEmpty();
    }

    @Test
    void theIndexOfAnExpiryFieldIsNotMistakenForALifetime() {
        var requested = Map.of("expire_field", "expires", "lynse.index.expires", "time");
        assertThat(CollectionOptions.change(Map.of(), requested).set().values())
                .isEqualTo(requested);
    }
}
