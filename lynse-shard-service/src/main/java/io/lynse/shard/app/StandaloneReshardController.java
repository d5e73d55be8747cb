package io.lynse.shard.app;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

/** Refuses the resharding commands with advice, because one node has no other shard group. */
@Controller
final class StandaloneReshardController {
    @PostMapping({
        "/cluster/reshard",
        "/cluster/reshard/cancel",
        "/cluster/reshard/finish",
        "/cluster/reshard/repair"
    })
    @RoutePolicy(access = Access.ADMIN)
    Envelope refuse() {
        throw new LynseException(
                new LynseError.Conflict(
                        "resharding needs a cluster. If this node belongs to one, send the request"
                            + " to a coordinator. Otherwise, start a cluster with lynse server, and"
                            + " copy this node's data into it with lynse cluster adopt"));
    }
}
