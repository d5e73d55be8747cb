/** The routes of saved queries and lookup tables, and the CSV form of a table. */
@NullMarked
package io.lynse.http.saved;

import org.jspecify.annotations.NullMarked;
