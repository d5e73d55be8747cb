package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.LiveRoutes;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Fails the build, without starting a server, if a route or an RPC has no access entry. */
class AccessListTest {

    private static final List<String> SERVICES =
            List.of(
                    "api/http",
                    "api/loki",
                    "api/shippers",
                    "lynse-shard-service",
                    "lynse-coordinator-service",
                    "lynse-node");

    @Test
    void everyRouteAndRpcInTheSourcesIsListed() throws IOException {
        Set<String> declared = controllerRoutes();
        declared.addAll(declaredRoutes().keySet());
        declared.addAll(documentedRoutes());
        declared.addAll(rpcs());

        assertThat(declared)
                .contains("POST /cluster/drain", "GET /api/v1/tail", "RPC lynse.v1.Shard/Write");
        declared.removeAll(RequiredAccess.read().byRoute().keySet());
        assertThat(declared).as("missing from " + RequiredAccess.FILE).isEmpty();
    }

    @Test
    void theSourcesDeclareTheListedAccess() throws IOException {
        assertThat(declaredRoutes())
                .containsKeys("POST /cluster/drain", "POST /search", "GET /api/v1/tail");
        assertThat(RequiredAccess.read().byRoute()).containsAllEntriesOf(declaredRoutes());
    }

    /** Returns the access of each controller and servlet route whose path is a literal. */
    private static Map<String, String> declaredRoutes() throws IOException {
        String controller =
                "@(Get|Post)Mapping\\(([^)]*)\\)\\s*@RoutePolicy\\(\\s*access = Access\\.(\\w+)";
        String servlet = "Route\\.(get|post)\\(\\s*(\"[^\"]*\"),\\s*Access\\.(\\w+)";
        var routes = new TreeMap<String, String>();
        for (String module : SERVICES) {
            String text = String.join("\n", sources(module + "/src/main/java", ".java"));
            for (String pattern : List.of(controller, servlet)) {
                for (MatchResult declaration : find(pattern, text)) {
                    String method = declaration.group(1).toUpperCase(Locale.ROOT);
                    for (MatchResult path : find("\"(/[^\"]*)\"", declaration.group(2))) {
                        routes.put(
                                LiveRoutes.route(method, path.group(1)),
                                declaration.group(3).toLowerCase(Locale.ROOT));
                    }
                }
            }
        }
        return routes;
    }

    private static Set<String> controllerRoutes() throws IOException {
        var routes = new TreeSet<String>();
        for (String module : SERVICES) {
            for (String source : sources(module + "/src/main/java", "Controller.java")) {
                for (MatchResult mapping : find("@(\\w+)Mapping\\(([^)]*)\\)", source)) {
                    String method = mapping.group(1).toUpperCase(Locale.ROOT);
                    for (MatchResult path : find("\"(/[^\"]*)\"", mapping.group(2))) {
                        routes.add(LiveRoutes.route(method, path.group(1)));
                    }
                }
            }
        }
        return routes;
    }

    private static Set<String> documentedRoutes() throws IOException {
        var routes = new TreeSet<String>();
        for (String yaml : sources("api/http/src/main/resources/io/lynse/http/openapi", "yaml")) {
            for (MatchResult route : find("(?m)^ +([A-Z]+) (/\\S*):", yaml)) {
                routes.add(LiveRoutes.route(route.group(1), route.group(2)));
            }
        }
        return routes;
    }

    private static Set<String> rpcs() throws IOException {
        var rpcs = new TreeSet<String>();
        for (String proto : sources("lynse-proto/src/main", ".proto")) {
            String service = "";
            for (MatchResult declaration : find("(?m)^\\s*(service|rpc) (\\w+)", proto)) {
                if (declaration.group(1).equals("service")) {
                    service = declaration.group(2);
                } else {
                    rpcs.add("RPC lynse.v1." + service + "/" + declaration.group(2));
                }
            }
        }
        return rpcs;
    }

    private static List<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private static List<String> sources(String directory, String suffix) throws IOException {
        var texts = new ArrayList<String>();
        try (Stream<Path> files = Files.walk(Repository.root().resolve(directory))) {
            for (Path file : files.filter(path -> path.toString().endsWith(suffix)).toList()) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }
}
