/** Splunk's HTTP Event Collector (HEC). */
@NullMarked
package io.lynse.shippers.hec;

import org.jspecify.annotations.NullMarked;
