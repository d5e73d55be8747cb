/** Runs LogQL, the query language of Loki's API, as log queries. */
@NullMarked
package io.lynse.query.logql;

import org.jspecify.annotations.NullMarked;
