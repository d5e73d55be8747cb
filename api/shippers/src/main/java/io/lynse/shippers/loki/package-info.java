/** Loki's push API. */
@NullMarked
package io.lynse.shippers.loki;

import org.jspecify.annotations.NullMarked;
