package io.lynse.storage.apply;

import io.lynse.model.Lsn;
import io.lynse.storage.dataset.DatasetCatalog;

/**
 * What is applied besides rows, as of one LSN.
 *
 * @param largestStamp clock of the largest order stamp ever applied; 0: none
 */
public record AppliedState(Lsn lsn, DatasetCatalog catalog, long largestStamp) {}
