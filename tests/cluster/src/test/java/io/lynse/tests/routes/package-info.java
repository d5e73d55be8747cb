/** Tests the routes that describe and manage a server. */
@NullMarked
package io.lynse.tests.routes;

import org.jspecify.annotations.NullMarked;
