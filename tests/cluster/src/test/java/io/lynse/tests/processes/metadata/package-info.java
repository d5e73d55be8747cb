/** Tests coordinator leadership, the loss of metadata owners, and large metadata. */
@NullMarked
package io.lynse.tests.processes.metadata;

import org.jspecify.annotations.NullMarked;
