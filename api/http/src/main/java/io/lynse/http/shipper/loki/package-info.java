/** Loki's push API. */
@NullMarked
package io.lynse.http.shipper.loki;

import org.jspecify.annotations.NullMarked;
