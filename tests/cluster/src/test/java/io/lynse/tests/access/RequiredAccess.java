package io.lynse.tests.access;

import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The expected access of every route and RPC, which is independent of the server's policy.
 *
 * @param byRoute the access by {@code METHOD /path} or {@code RPC service/method}
 * @param shipperRoutes the routes that every server has but cannot list
 */
record RequiredAccess(Map<String, String> byRoute, List<String> shipperRoutes) {

    static final String FILE = "tests/cluster/src/test/resources/access/required.txt";

    static RequiredAccess read() throws IOException {
        List<String> lines = Files.readAllLines(Repository.root().resolve(FILE));
        List<String> shipperLines =
                lines.stream().dropWhile(line -> !line.startsWith("# Shipper")).toList();
        return new RequiredAccess(parse(lines), List.copyOf(parse(shipperLines).keySet()));
    }

    String accessOf(String route) {
        String access = byRoute.get(route);
        if (access == null) throw new AssertionError(route + " is not in " + FILE);
        return access;
    }

    private static Map<String, String> parse(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 2))
                .collect(Collectors.toMap(entry -> entry[1], entry -> entry[0]));
    }
}
