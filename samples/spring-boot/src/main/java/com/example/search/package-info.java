/** A web service that searches documents by meaning. Lynse stores its documents and its logs. */
@NullMarked
package com.example.search;

import org.jspecify.annotations.NullMarked;
