package io.lynse.storage.directory;

import io.lynse.model.version.ProductVersion;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Checks files whose magic ends with the digit of their format version, such as {@code LYNSEMB1}.
 */
public final class VersionedMagic {
    private VersionedMagic() {}

    /**
     * Checks a file, which need not exist. The file's reader reports any other content as corrupt.
     *
     * @param magic the magic of the newest supported version
     * @throws StorageOpenException if the file's magic has a higher digit
     */
    public static void requireSupported(Path file, String magic) {
        byte[] content = AtomicFile.read(file).orElse(new byte[0]);
        int digit = magic.length() - 1;
        if (content.length <= digit) return;
        String found = new String(content, 0, magic.length(), StandardCharsets.US_ASCII);
        char version = found.charAt(digit);
        if (found.startsWith(magic.substring(0, digit))
                && version > magic.charAt(digit)
                && version <= '9') {
            throw new StorageOpenException(
                    ProductVersion.cannotRead("the file " + file, version - '0'));
        }
    }
}
