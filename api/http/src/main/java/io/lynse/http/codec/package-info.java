/**
 * Request and response bodies: JSON, with a fast parser for arrays of numbers, and the binary
 * formats of docs/reference/http-api.md.
 */
@NullMarked
package io.lynse.http.codec;

import org.jspecify.annotations.NullMarked;
