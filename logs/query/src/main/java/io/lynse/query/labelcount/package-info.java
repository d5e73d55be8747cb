/** Answers LogQL aggregations from the stored counts of label sets, without reading events. */
@NullMarked
package io.lynse.query.labelcount;

import org.jspecify.annotations.NullMarked;
