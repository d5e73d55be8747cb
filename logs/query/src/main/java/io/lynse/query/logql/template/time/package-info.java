/** Times, durations and layouts that behave as those of Go. */
@NullMarked
package io.lynse.query.logql.template.time;

import org.jspecify.annotations.NullMarked;
