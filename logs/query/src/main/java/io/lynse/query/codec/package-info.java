/** Encodes the values and rows in the messages between a coordinator and its shards. */
@NullMarked
package io.lynse.query.codec;

import org.jspecify.annotations.NullMarked;
