/** Tests of the web console in headless Chromium. Start with {@link Browser}. */
@NullMarked
package io.lynse.tests.console;

import org.jspecify.annotations.NullMarked;
