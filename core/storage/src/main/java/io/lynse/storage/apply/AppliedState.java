package io.lynse.storage.apply;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.DatasetCatalog;

/**
 * The applied state other than rows, as of one LSN.
 *
 * @param largestStamp the largest order stamp clock ever applied, or 0 if none
 */
public record AppliedState(Lsn lsn, DatasetCatalog catalog, long largestStamp) {}
