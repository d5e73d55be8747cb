/** Text queries and the statistics that BM25 needs. */
@NullMarked
package io.lynse.model.text;

import org.jspecify.annotations.NullMarked;
