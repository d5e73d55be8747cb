package io.lynse.testkit.process;

import org.opentest4j.TestAbortedException;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the external programs that tests run. */
public final class Programs {

    private Programs() {}

    /**
     * Returns the path of a program. If it is missing, skips the test, or fails it with CI=true.
     */
    public static String require(String name) {
        for (String directory : System.getenv("PATH").split(File.pathSeparator, -1)) {
            Path program = Path.of(directory, name);
            if (Files.isExecutable(program)) return program.toString();
        }
        String message = name + " is not on the PATH; run .ci/tools to install it";
        if ("true".equals(System.getenv("CI"))) throw new AssertionError(message);
        throw new TestAbortedException(message);
    }
}
