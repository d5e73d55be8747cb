/** The interfaces between the commands of a query and its planner and executor. */
@NullMarked
package io.lynse.query.stage;

import org.jspecify.annotations.NullMarked;
