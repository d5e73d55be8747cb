/** The labels of an event in LogQL, and the types of their values. */
@NullMarked
package io.lynse.query.logql.label;

import org.jspecify.annotations.NullMarked;
