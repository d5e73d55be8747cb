package io.lynse.http.auth;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes the caller's own key, so that the console offers only what the key may use. */
@RestController
public final class KeyController {

    @GetMapping("/api/v1/key")
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.LOAD_CONTROL, Trait.EVERY_NODE, Trait.DURING_RESTORE})
    Map<String, Object> describe() {
        List<String> roles =
                Stream.of(Access.READ, Access.WRITE, Access.ADMIN)
                        .filter(Caller::has)
                        .map(Access::label)
                        .toList();
        return Map.of(
                "data",
                Map.of(
                        "name",
                        Caller.keyName(),
                        "roles",
                        roles,
                        "limited",
                        Caller.scope().isLimited(),
                        "has_streams",
                        reaches(KeyScope.Kind.STREAM),
                        "has_databases",
                        reaches(KeyScope.Kind.DATABASE)));
    }

    private static boolean reaches(KeyScope.Kind kind) {
        return !Caller.scope().isLimited() || Caller.scope().limits().containsKey(kind);
    }
}
