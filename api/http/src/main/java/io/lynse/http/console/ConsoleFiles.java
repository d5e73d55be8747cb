package io.lynse.http.console;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the console's files from the class path on first use. Only files that exist are cached, and
 * each has one valid name, so the jar's content bounds the cache. This class is thread-safe.
 */
final class ConsoleFiles {

    /** A name has no dot except before its extension, so it cannot leave the directory. */
    private static final Pattern NAME =
            Pattern.compile("(?:[\\w-]{1,64}/){0,8}[\\w-]{1,64}\\.(\\w{1,8})");

    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "html", "text/html;charset=utf-8",
                    "js", "text/javascript;charset=utf-8",
                    "css", "text/css;charset=utf-8",
                    "svg", "image/svg+xml");

    private final Map<String, ConsoleFile> cache = new ConcurrentHashMap<>();

    /**
     * Returns a file, or empty if the console has no file of that name.
     *
     * @param name the undecoded path below {@code /console/}
     */
    Optional<ConsoleFile> find(String name) throws IOException {
        ConsoleFile cached = cache.get(name);
        if (cached != null) return Optional.of(cached);
        Matcher valid = NAME.matcher(name);
        String contentType = valid.matches() ? CONTENT_TYPES.get(valid.group(1)) : null;
        if (contentType == null) return Optional.empty();
        ClassPathResource resource = locate(name);
        if (!resource.exists()) return Optional.empty();
        var file = new ConsoleFile(contentType, resource.getContentAsByteArray());
        cache.put(name, file);
        return Optional.of(file);
    }

    private static ClassPathResource locate(String name) throws IOException {
        return switch (name) {
            case "vendor/lit-html.js" -> inWebJar("lit-html", "lit-html.js");
            case "vendor/uplot.js" -> inWebJar("uplot", "dist/uPlot.esm.js");
            case "vendor/uplot.css" -> inWebJar("uplot", "dist/uPlot.min.css");
            default -> new ClassPathResource(name, ConsoleFiles.class);
        };
    }

    /** The path inside a WebJar contains its version, which the WebJar's Maven metadata states. */
    private static ClassPathResource inWebJar(String artifact, String path) throws IOException {
        var metadata = resource("META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties");
        String version = PropertiesLoaderUtils.loadProperties(metadata).getProperty("version");
        return resource("META-INF/resources/webjars/" + artifact + "/" + version + "/" + path);
    }

    private static ClassPathResource resource(String path) {
        return new ClassPathResource(path, ConsoleFiles.class.getClassLoader());
    }
}
