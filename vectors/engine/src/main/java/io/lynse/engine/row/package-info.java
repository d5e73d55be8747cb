/** The encoding of a row's id, fields, tombstone and order stamp as a Lucene document. */
@NullMarked
package io.lynse.engine.row;

import org.jspecify.annotations.NullMarked;
