/** Tests uploads to a real S3 server. */
@NullMarked
package io.lynse.tests.processes.upload;

import org.jspecify.annotations.NullMarked;
