/** Tests log streams on nodes and coordinators that run in one JVM. */
@NullMarked
package io.lynse.tests.streams;

import org.jspecify.annotations.NullMarked;
