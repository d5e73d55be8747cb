/** Describes entries for clients that browse logs, such as Grafana Logs Drilldown and logcli. */
@NullMarked
package io.lynse.query.logql.browse;

import org.jspecify.annotations.NullMarked;
