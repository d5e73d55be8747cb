package io.lynse.tests.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.routetable.Route;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** A request template of {@value #FILE}, which describes the notation. */
record ScopeRequest(String method, String target, String body) {
    static final String FILE = "tests/cluster/src/test/resources/access/scoped-requests.txt";

    static List<ScopeRequest> section(String name) throws IOException {
        return Files.readAllLines(Repository.root().resolve(FILE)).stream()
                .dropWhile(line -> !line.equals("[" + name + "]"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("["))
                .filter(line -> !line.isBlank())
                .map(ScopeRequest::parse)
                .toList();
    }

    static ScopeRequest parse(String line) {
        String[] parts = line.split(" ", 3);
        return new ScopeRequest(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
    }

    /** Returns a request with the parameters that most routes need. */
    static ScopeRequest defaultFor(String method, Route route) {
        String path = route.path().text().replaceAll("\\{\\w+}", "index");
        if (path.startsWith("/loki/")) {
            String all = URLEncoder.encode("{index=~\".+\"}", UTF_8);
            return new ScopeRequest(method, path + "?query=" + all + "&match%5B%5D=" + all, "");
        }
        if (method.equals("GET"))
            return new ScopeRequest(method, path + "?~&key=model&q=from+*&from=-1h", "");
        return new ScopeRequest(
                method,
                path,
                "{~, 'id': 7, 'vector': [1, 0], 'vectors': [[1, 0]], 'text': '@', 'threshold': 0,"
                        + " 'description': '@', 'field_name': 'image', 'return_fields': true}");
    }

    String path() {
        return target.replaceAll("\\?.*", "").replace("$", "name");
    }

    ScopeRequest fill(String name, String value, String queryId) {
        return new ScopeRequest(
                method,
                target.replace("~", "database_name=$&collection_name=items")
                        .replace("$", name)
                        .replace("{id}", queryId),
                body.replace("~", "'database_name': '$', 'collection_name': 'items'")
                        .replace("$", name)
                        .replace("@", value)
                        .replace("{now}", System.currentTimeMillis() + "000000")
                        .replace('\'', '"')
                        .replace("\\n", "\n"));
    }

    ApiResponse send(Api api, String stream) {
        String type =
                body.isEmpty()
                        ? "application/x-www-form-urlencoded"
                        : body.matches("(?s)[\\[{].*")
                                ? "application/json"
                                : "application/octet-stream";
        Map<String, String> headers = Map.of("Content-Type", type, "X-Index", stream);
        try {
            return api.send(method, target, headers, body.getBytes(UTF_8));
        } catch (IOException failed) {
            throw new UncheckedIOException(toString(), failed);
        }
    }
}
