package io.lynse.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.TestEngine;
import io.lynse.error.LynseException;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.wire.AliasWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Aliases in the log and the catalog file of a node. */
class AliasCatalogIT {

    private static final int VERSION_OFFSET = 8;

    @TempDir Path directory;

    @Test
    void aliasesSurviveOtherChangesAndRaiseTheCatalogVersion() throws IOException {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c");
            String database = engine.engine().catalog().byId(id).orElseThrow().name().database();
            change(engine, database, new AliasAction.Create("a", "c"));
            change(engine, database, new AliasAction.Rename("a", "b"));
            assertThatThrownBy(() ->
                            change(
                                    engine,
                                    database,
                                    new AliasAction.Delete("b"),
                                    new AliasAction.Create("x", "missing")))
                    .isInstanceOf(LynseException.class);
            engine.add(id, Ids.of(1), new float[] {1});
            engine.reopen();
            assertThat(engine.engine().catalog().aliases(database)).isEqualTo(Map.of("b", "c"));
            var file = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("catalog")));
            assertThat(file.order(ByteOrder.LITTLE_ENDIAN).getInt(VERSION_OFFSET)).isEqualTo(4);
        }
    }

    private static void change(TestEngine engine, String database, AliasAction... actions) {
        engine.apply(
                EntryType.CHANGE_ALIASES,
                AliasWire.message(new AliasChange(database, List.of(actions))));
    }
}
