/** Checks which keys each HTTP route and each RPC accepts. */
@NullMarked
package io.lynse.tests.access;

import org.jspecify.annotations.NullMarked;
