/**
 * Reads text files that users edit: detects their encoding and suggests corrections for misspelt
 * keys.
 */
@NullMarked
package io.lynse.http.text;

import org.jspecify.annotations.NullMarked;
