/** The interface of a shipper protocol, and the readers that the protocols share. */
@NullMarked
package io.lynse.shippers.protocol;

import org.jspecify.annotations.NullMarked;
