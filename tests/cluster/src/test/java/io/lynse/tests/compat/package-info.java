/**
 * Checks API compatibility by replaying requests recorded against LynseDB and comparing the
 * responses.
 */
@NullMarked
package io.lynse.tests.compat;

import org.jspecify.annotations.NullMarked;
