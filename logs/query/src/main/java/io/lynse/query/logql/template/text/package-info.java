/** The rules of Go for bytes, quoted strings and the spelling of numbers. */
@NullMarked
package io.lynse.query.logql.template.text;

import org.jspecify.annotations.NullMarked;
