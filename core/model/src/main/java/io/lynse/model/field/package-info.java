/**
 * The metadata fields of rows in the LDBF1 binary encoding, which is used on the wire, in the log,
 * in Lucene and in responses.
 */
@NullMarked
package io.lynse.model.field;

import org.jspecify.annotations.NullMarked;
