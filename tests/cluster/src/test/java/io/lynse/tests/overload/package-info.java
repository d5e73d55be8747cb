/**
 * Sends valid but expensive requests with one key, and checks that a second key is still served.
 */
@NullMarked
package io.lynse.tests.overload;

import org.jspecify.annotations.NullMarked;
