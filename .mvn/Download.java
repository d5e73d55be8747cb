import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies a URL to a file, on a machine without curl and wget. It runs on JDK 11 and later. */
final class Download {

    public static void main(String[] arguments) {
        try {
            URLConnection connection = URI.create(arguments[0]).toURL().openConnection();
            connection.setConnectTimeout(20_000);
            connection.setReadTimeout(60_000);
            try (InputStream body = connection.getInputStream()) {
                Files.copy(body, Path.of(arguments[1]));
            }
        } catch (IOException | IllegalArgumentException e) {
            // The message can contain the password of a mirror.
            System.err.println(e.getClass().getSimpleName());
            System.exit(1);
        }
    }
}
