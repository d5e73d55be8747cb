/** The search routes outside the fast path: range, profiled, text, sparse and hybrid search. */
@NullMarked
package io.lynse.http.search;

import org.jspecify.annotations.NullMarked;
