package io.lynse.http.upgrade;

import io.lynse.backend.status.Upgrade;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

/** The operator command that finalizes an upgrade. */
@Controller
public final class UpgradeController {
    private static final Logger log = LoggerFactory.getLogger(UpgradeController.class);

    private final Upgrade upgrade;

    public UpgradeController(Upgrade upgrade) {
        this.upgrade = upgrade;
    }

    @PostMapping("/cluster/finalize-upgrade")
    @RoutePolicy(access = Access.ADMIN)
    Envelope finalizeUpgrade(JsonObject body, Deadline deadline) {
        body.allowOnly();
        audit("begun");
        try {
            boolean changed = upgrade.finalizeUpgrade(deadline);
            audit("done");
            return Envelope.of()
                    .with("changed", changed)
                    .with("oldest_release", FormatLevel.CURRENT.release());
        } catch (RuntimeException failed) {
            audit("failed: " + failed.getMessage());
            throw failed;
        }
    }

    private static void audit(String outcome) {
        Caller.attribute(log.atInfo().addKeyValue("action", "finalize_upgrade"))
                .addKeyValue("outcome", outcome)
                .log("audit");
    }
}
