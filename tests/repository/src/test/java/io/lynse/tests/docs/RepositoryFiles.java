package io.lynse.tests.docs;

import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists source files without git, so that the tests also run in an unpacked archive. */
final class RepositoryFiles {

    private static final Set<String> HIDDEN_SOURCES = Set.of(".ci", ".github");

    private RepositoryFiles() {}

    /**
     * Returns the files with the given suffix, except build output and the files of local tools.
     */
    static List<Path> endingWith(String suffix) throws IOException {
        Path root = Repository.root();
        var files = new ArrayList<Path>();
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) {
                        return directory.equals(root) || holdsSources(directory)
                                ? FileVisitResult.CONTINUE
                                : FileVisitResult.SKIP_SUBTREE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (file.toString().endsWith(suffix)) files.add(file);
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files.stream().sorted().toList();
    }

    private static boolean holdsSources(Path directory) {
        String name = directory.getFileName().toString();
        if (name.startsWith(".")) return HIDDEN_SOURCES.contains(name);
        boolean virtualEnvironment = Files.exists(directory.resolve("pyvenv.cfg"));
        return !name.equals("target") && !virtualEnvironment;
    }
}
