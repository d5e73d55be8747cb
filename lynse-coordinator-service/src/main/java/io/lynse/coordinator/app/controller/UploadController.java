package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.admin.ResumeUploadsService;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;

/** Serves the operator command for suspended uploads. */
@Controller
public final class UploadController {
    private final ResumeUploadsService uploads;

    public UploadController(ResumeUploadsService uploads) {
        this.uploads = uploads;
    }

    @PostMapping("/cluster/resume-uploads")
    @RoutePolicy(access = Access.ADMIN)
    Envelope resumeUploads(JsonObject body, Deadline deadline) {
        body.allowOnly("group");
        ShardGroupId group = AuditedOperation.group("group", body.text("group"));
        String manifest =
                AuditedOperation.audited(
                        "resume_uploads",
                        Map.of("group", group),
                        () -> uploads.resume(group, deadline));
        return Envelope.of().with("group", group.value()).with("manifest", manifest);
    }
}
