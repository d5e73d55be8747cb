/** Routes the requests of log shippers, and serves Elasticsearch bulk and Splunk HEC. */
@NullMarked
package io.lynse.http.shipper;

import org.jspecify.annotations.NullMarked;
