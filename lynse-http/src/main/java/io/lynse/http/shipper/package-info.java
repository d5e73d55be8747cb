/** The protocols of log shippers: Elasticsearch bulk, Splunk HEC and OTLP/HTTP. */
@NullMarked
package io.lynse.http.shipper;

import org.jspecify.annotations.NullMarked;
