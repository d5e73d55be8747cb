package io.lynse.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates directories and files that other users cannot read. Existing ones keep their mode.
 *
 * <p>If the parent has the set-group-ID bit, the group keeps the access that the umask allows. That
 * bit marks a directory that is shared on purpose. Kubernetes sets it on a volume for {@code
 * fsGroup}, and new subdirectories inherit it.
 */
public final class PrivateFiles {

    private static final int SET_GROUP_ID = 0x400;

    private PrivateFiles() {}

    /** Creates a directory and its missing parents. Tolerates concurrent creation. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, permissions(directory, "rwx"));
    }

    /** Opens a file for writing, and creates or truncates it. */
    public static FileChannel overwrite(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE),
                permissions(file, "rw-"));
    }

    /** Returns whether users other than the owner and the group may read the file. */
    public static boolean isReadableByOthers(Path file) throws IOException {
        return !hasModes(file)
                || Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static FileAttribute<?>[] permissions(Path path, String access) throws IOException {
        if (!hasModes(path)) {
            return new FileAttribute<?>[0];
        }
        Path ancestor = path.toAbsolutePath().getParent();
        while (ancestor != null && !Files.isDirectory(ancestor)) ancestor = ancestor.getParent();
        boolean shared =
                ancestor != null
                        && ((int) Files.getAttribute(ancestor, "unix:mode") & SET_GROUP_ID) != 0;
        String mode = access + (shared ? access : "---") + "---";
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        };
    }
}
