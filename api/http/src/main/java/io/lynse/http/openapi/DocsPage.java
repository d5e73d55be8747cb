package io.lynse.http.openapi;

import io.lynse.model.Checksums;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The page that displays the OpenAPI document. Its script and style are inline, so that only one
 * path is exempt from the API key. The content security policy allows them by their hashes.
 */
record DocsPage(String html, String contentSecurityPolicy) {

    static DocsPage load() {
        String script = PackageResource.read("docs.js");
        String style = PackageResource.read("docs.css");
        return new DocsPage(
                PackageResource.read("docs.html")
                        .replace("$STYLE", style)
                        .replace("$SCRIPT", script),
                "default-src 'none'; script-src "
                        + hash(script)
                        + "; style-src "
                        + hash(style)
                        + "; connect-src 'self'; base-uri 'none'; form-action 'none';"
                        + " frame-ancestors 'none'");
    }

    private static String hash(String text) {
        byte[] digest = Checksums.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
        return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    }
}
