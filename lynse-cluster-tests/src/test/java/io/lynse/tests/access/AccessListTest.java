package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.auth.Access;
import io.lynse.http.auth.AccessPolicy;
import io.lynse.http.route.Routes;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.LiveRoutes;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Fails the build, without starting a server, if a route or an RPC has no access entry. */
class AccessListTest {

    private static final List<String> SERVICES =
            List.of("lynse-http", "lynse-shard-service", "lynse-coordinator-service", "lynse-node");

    @Test
    void everyRouteAndRpcInTheSourcesIsListed() throws IOException {
        Set<String> declared = controllerRoutes();
        Routes.FAST_PATHS.forEach(path -> declared.add("POST " + path));
        declared.addAll(documentedRoutes());
        declared.addAll(rpcs());

        assertThat(declared)
                .contains("POST /cluster/drain", "GET /api/v1/tail", "RPC lynse.v1.Shard/Write");
        declared.removeAll(RequiredAccess.read().byRoute().keySet());
        assertThat(declared).as("missing from " + RequiredAccess.FILE).isEmpty();
    }

    @Test
    void thePolicyHasAMatchingEntryForEveryListedRoute() throws IOException {
        for (var entry : RequiredAccess.read().byRoute().entrySet()) {
            String[] route = entry.getKey().replace("{}", "x").split(" ", 2);
            if (route[0].equals("RPC")) continue;
            assertThat(AccessPolicy.entry(route[0], route[1]).map(Access::label))
                    .as(entry.getKey())
                    .contains(entry.getValue());
        }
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
        for (String yaml : sources("lynse-http/src/main/resources/io/lynse/http/openapi", "yaml")) {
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
