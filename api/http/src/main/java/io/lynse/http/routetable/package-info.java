/**
 * The route table: the access that each HTTP route requires, and how the filters treat its
 * requests.
 *
 * <p>A controller's handler declares its route with {@link io.lynse.http.routetable.RoutePolicy}.
 * Any other route comes from a {@link io.lynse.http.routetable.RouteSource} bean.
 */
@NullMarked
package io.lynse.http.routetable;

import org.jspecify.annotations.NullMarked;
