package io.lynse.query.command;

import io.lynse.query.stage.RowStage;
import io.lynse.query.transform.ChunkFilter;

/** A stage that only drops rows. */
public sealed interface Filter extends RowStage permits Search, Where {
    @Override
    default boolean dropsRows() {
        return true;
    }

    @Override
    ChunkFilter chunkFilter();
}
