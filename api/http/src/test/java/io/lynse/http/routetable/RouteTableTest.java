package io.lynse.http.routetable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.List;

class RouteTableTest {
    private static final RouteTable TABLE =
            new RouteTable(
                    List.of(
                            Route.post("/add", Access.WRITE, Trait.BINARY_BODY),
                            Route.get("/ping", Access.PUBLIC, Trait.ALL_METHODS),
                            Route.get("/items/{name}", Access.READ),
                            Route.of(List.of("PUT"), "/items/{name}/rows", Access.WRITE)),
                    List.of(PathGroup.under("/items/", Trait.DURING_RESTORE)));

    @Controller
    static class WithoutPolicy {
        @PostMapping("/forgotten")
        void serve() {}
    }

    @ParameterizedTest
    @CsvSource({
        "POST,   /add,              WRITE",
        "GET,    /add,              ADMIN",
        "POST,   /add/,             ADMIN",
        "POST,   /%61dd,            ADMIN",
        "DELETE, /ping,             PUBLIC",
        "HEAD,   /items/a,          READ",
        "GET,    /items/a%20b,      READ",
        "GET,    /items/..a,        READ",
        "PUT,    /items/a/rows,     WRITE",
        "PUT,    /items/a,          ADMIN",
        "PUT,    /items/a/rows2,    ADMIN",
        "GET,    /items,            ADMIN",
        "GET,    /items/,           ADMIN",
        "GET,    /items/a/,         ADMIN",
        "PUT,    /items//rows,      ADMIN",
        "PUT,    /items/./rows,     ADMIN",
        "PUT,    /items/.%2E/rows,  ADMIN",
        "PUT,    /items/..;a/rows,  ADMIN"
    })
    void onlyADeclaredMethodAndSpellingGetsTheAccess(String method, String path, Access access) {
        assertThat(TABLE.find(method, path).access()).isEqualTo(access);
        assertThat(TABLE.find(method, path).declared()).isEqualTo(access != Access.ADMIN);
    }

    @Test
    void aRequestWithoutARouteKeepsTheTraitsOfItsPath() {
        assertThat(TABLE.find("GET", "/add").traits()).containsExactly(Trait.BINARY_BODY);
        assertThat(TABLE.find("GET", "/items/a/b").traits()).containsExactly(Trait.DURING_RESTORE);
    }

    @ParameterizedTest
    @CsvSource({"/a/drop, /a/drop", "/a/{x}, /a/drop", "/a/drop, /a/{x}", "/a/{x}, /{y}/drop"})
    void overlappingRoutesMustAgree(String read, String admin) {
        List<Route> routes =
                List.of(Route.post(read, Access.READ), Route.post(admin, Access.ADMIN));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RouteTable(routes, List.of()))
                .withMessageContainingAll(read, admin);
    }

    @Test
    void aHandlerWithoutAPolicyIsRefusedByName() {
        var controller = List.of(new RootBeanDefinition(WithoutPolicy.class));

        assertThatIllegalStateException()
                .isThrownBy(() -> DeclaredRoutes.controllers(controller))
                .withMessageContaining("POST /forgotten");
    }
}
