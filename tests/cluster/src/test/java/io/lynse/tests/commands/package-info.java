/** Runs commands of the command line against real servers. */
@NullMarked
package io.lynse.tests.commands;

import org.jspecify.annotations.NullMarked;
