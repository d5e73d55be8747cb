/** The protocols of log shippers, one in each package. This package routes their HTTP requests. */
@NullMarked
package io.lynse.shippers;

import org.jspecify.annotations.NullMarked;
