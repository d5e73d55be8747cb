package io.lynse.tests.access;

import static io.lynse.tests.access.ScopeChecks.LIMITED;
import static io.lynse.tests.access.ScopeChecks.QDRANT;
import static io.lynse.tests.access.ScopeChecks.SECRET;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePath;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.api.Operation;
import io.lynse.qdrant.api.QdrantApi;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

import org.springframework.util.AntPathMatcher;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Calls every Qdrant operation with a key that lacks the API's database, and then with a key that
 * has only that database.
 */
final class QdrantScopeChecks {
    private static final String NAME = "points";

    private QdrantScopeChecks() {}

    static void run(Server server, int restPort, int grpcPort) throws IOException {
        List<ScopeRequest> requests =
                ScopeRequest.section("qdrant").stream()
                        .map(request -> request.fill(NAME, SECRET, ""))
                        .toList();
        checkRest(Api.at(restPort).withTimeout(Server.TIMEOUT), requests);
        var api =
                new QdrantApi(
                        server.context().getBean(Backend.class),
                        server.context().getBean(RouteContext.class));
        try (var grpc = QdrantChannel.at(grpcPort)) {
            checkGrpc(grpc, api, requests);
        }
    }

    private static void checkRest(Api rest, List<ScopeRequest> requests) {
        var unlisted = new ArrayList<>(RestRoutes.all());
        for (ScopeRequest request : requests) {
            assertThat(request.send(rest.withKey(LIMITED), NAME).toString())
                    .as("%s", request)
                    .startsWith("403 ")
                    .doesNotContain(SECRET);
            request.send(rest.withKey(QDRANT), NAME).orFail(request.toString());
            unlisted.remove(routeOf(request));
        }
        for (RestRoute route : unlisted) {
            if (route.path().equals("/")) continue;
            var request =
                    new ScopeRequest(
                            route.method(), route.path().replaceAll("\\{\\w+}", "1"), "{}");
            assertThat(request.send(rest.withKey(LIMITED), NAME).text())
                    .as("%s has no line in %s", route, ScopeRequest.FILE)
                    .contains("does not support");
        }
    }

    private static void checkGrpc(QdrantChannel grpc, QdrantApi api, List<ScopeRequest> requests) {
        var unlisted = new ArrayList<>(api.operations());
        for (ScopeRequest request : requests) {
            String operation = Objects.requireNonNull(routeOf(request).operation());
            byte[] message = toProtobuf(request);
            assertThat(grpc.status(operation, LIMITED, message))
                    .as(operation)
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(grpc.status(operation, QDRANT, message))
                    .as(operation)
                    .isEqualTo(Status.Code.OK);
            unlisted.remove(api.operation(operation));
        }
        for (Operation operation : unlisted) {
            if (operation.access() == Access.PUBLIC) continue;
            assertThatThrownBy(() ->
                            grpc.call(operation.name(), LIMITED, new byte[0], CallOptions.DEFAULT))
                    .as("%s has no line in %s", operation.name(), ScopeRequest.FILE)
                    .hasMessageContaining("does not support");
        }
    }

    static Status.Code statusOverGrpc(QdrantChannel grpc, String key, ScopeRequest request) {
        return grpc.status(
                Objects.requireNonNull(routeOf(request).operation()), key, toProtobuf(request));
    }

    private static RestRoute routeOf(ScopeRequest request) {
        return RestRoutes.all().stream()
                .filter(route ->
                        route.method().equals(request.method())
                                && RoutePath.of(route.path()).matches(request.target()))
                .findFirst()
                .orElseThrow();
    }

    private static byte[] toProtobuf(ScopeRequest request) {
        RestRoute route = routeOf(request);
        Map<String, String> variables =
                new AntPathMatcher().extractUriTemplateVariables(route.path(), request.target());
        byte[] body = request.body().getBytes(UTF_8);
        try (RequestMemory memory = RequestMemory.unbounded()) {
            return route.decode(
                            variables,
                            _ -> null,
                            new ByteArrayInputStream(body),
                            body.length,
                            memory)
                    .toByteArray();
        }
    }
}
