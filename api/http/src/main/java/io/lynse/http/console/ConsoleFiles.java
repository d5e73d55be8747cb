package io.lynse.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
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

    private static final Pattern VENDOR_MODULE = Pattern.compile("vendor/(.+)\\.js");

    /** The JavaScript module in each WebJar. It is served as {@code vendor/ARTIFACT.js}. */
    private static final Map<String, String> MODULES =
            Map.ofEntries(
                    Map.entry("lit-html", "lit-html.js"),
                    Map.entry("uplot", "dist/uPlot.esm.js"),
                    Map.entry("codemirror__autocomplete", "dist/index.js"),
                    Map.entry("codemirror__commands", "dist/index.js"),
                    Map.entry("codemirror__language", "dist/index.js"),
                    Map.entry("codemirror__state", "dist/index.js"),
                    Map.entry("codemirror__view", "dist/index.js"),
                    Map.entry("crelt", "index.js"),
                    Map.entry("lezer__common", "dist/index.js"),
                    Map.entry("lezer__highlight", "dist/index.js"),
                    Map.entry("marijn__find-cluster-break", "src/index.js"),
                    Map.entry("style-mod", "src/style-mod.js"),
                    Map.entry("w3c-keyname", "index.js"));

    /** This library has no WebJar. Its bundle is a classic script that defines {@code oidc}. */
    private static final String OIDC_BUNDLE = "third-party/oidc-client-ts/oidc-client-ts.min.js";

    private static final String OIDC_MODULE = "vendor/oidc-client-ts.js";

    /** Matches an import by npm package name, which a browser cannot resolve. */
    private static final Pattern PACKAGE_IMPORT =
            Pattern.compile("(?m)^(import .* from )'@?([\\w/-]+)';$");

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
        String content = resource.getContentAsString(UTF_8);
        // An import map is an inline script, which the content security policy forbids.
        if (VENDOR_MODULE.matcher(name).matches()) {
            content = PACKAGE_IMPORT.matcher(content).replaceAll(ConsoleFiles::relativeImport);
        }
        if (name.equals(OIDC_MODULE)) content += "\nexport default oidc;\n";
        var file = new ConsoleFile(contentType, content.getBytes(UTF_8));
        cache.put(name, file);
        return Optional.of(file);
    }

    private static ClassPathResource locate(String name) throws IOException {
        if (name.equals("vendor/uplot.css")) return inWebJar("uplot", "dist/uPlot.min.css");
        if (name.equals(OIDC_MODULE)) return resource(OIDC_BUNDLE);
        Matcher module = VENDOR_MODULE.matcher(name);
        String path = module.matches() ? MODULES.get(module.group(1)) : null;
        return path == null
                ? new ClassPathResource(name, ConsoleFiles.class)
                : inWebJar(module.group(1), path);
    }

    /** The WebJar of the package {@code @scope/name} is named {@code scope__name}. */
    private static String relativeImport(MatchResult packageImport) {
        return "$1'./" + packageImport.group(2).replace("/", "__") + ".js';";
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
