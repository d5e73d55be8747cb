package io.lynse.http.auth;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the caller's own key or token, so that the console offers only what it may use. */
@RestController
public final class KeyController {

    @GetMapping("/api/v1/key")
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.LOAD_CONTROL, Trait.EVERY_NODE, Trait.DURING_RESTORE})
    Map<String, Object> describe() {
        var data = new LinkedHashMap<String, Object>();
        data.put("name", Caller.keyName());
        data.put("roles", roles());
        data.put("limited", isLimited());
        data.put("has_streams", reaches(KeyScope.Kind.STREAM));
        data.put("has_databases", reaches(KeyScope.Kind.DATABASE));
        KeyGrant grant = Caller.current().grant();
        Subject subject = grant.subject();
        if (subject != null) {
            data.put("subject", subject.id());
            data.put("display_name", subject.displayName());
        }
        if (!grant.expiry().equals(KeyGrant.NO_EXPIRY))
            data.put("expires_at", grant.expiry().toString());
        return Map.of("data", data);
    }

    /** Returns whether the caller's strongest role is limited to some data. */
    private static boolean isLimited() {
        for (Access role : List.of(Access.ADMIN, Access.READ, Access.WRITE)) {
            if (Caller.has(role)) return Caller.scope(role).isLimited();
        }
        return false;
    }

    /** Lists {@code monitor} unless the other roles already show that it is granted. */
    private static List<String> roles() {
        var roles = new ArrayList<String>();
        for (Access role : List.of(Access.READ, Access.WRITE, Access.ADMIN)) {
            if (Caller.has(role)) roles.add(role.label());
        }
        if (!Caller.scope(Access.MONITOR).isLimited() && (isLimited() || !Caller.has(Access.READ)))
            roles.add(Access.MONITOR.label());
        return roles;
    }

    private static boolean reaches(KeyScope.Kind kind) {
        KeyScope scope = Caller.scope();
        return !scope.isLimited()
                || (!scope.limits().equals(KeyScope.NOTHING.limits())
                        && scope.limits().containsKey(kind));
    }
}
