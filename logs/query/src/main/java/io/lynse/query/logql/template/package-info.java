/** Go's text templates with Loki's functions, for LogQL's formatters and for alert annotations. */
@NullMarked
package io.lynse.query.logql.template;

import org.jspecify.annotations.NullMarked;
