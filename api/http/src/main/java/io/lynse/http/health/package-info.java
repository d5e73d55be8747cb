/** The route that reports each problem of a cluster with its cause and an action. */
@NullMarked
package io.lynse.http.health;

import org.jspecify.annotations.NullMarked;
