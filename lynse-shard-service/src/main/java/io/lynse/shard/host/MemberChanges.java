package io.lynse.shard.host;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostedUri;

import java.util.List;
import java.util.Set;

/** The members that a host must create and delete to match an image of its own cluster. */
public record MemberChanges(List<String> create, List<String> delete) {

    /**
     * Compares an image with the hosted members. An image may predate a member. A missing member is
     * therefore deleted only if the image has already assigned its serial.
     */
    public static MemberChanges decide(
            ClusterImage image, Topology topology, String host, Set<String> hosted) {
        List<String> uris =
                image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(MemberImage::uri)
                        .toList();
        List<String> listed = uris.stream().map(MemberChanges::memberName).toList();
        List<String> create =
                uris.stream()
                        .filter(uri ->
                                topology.hostOf(uri)
                                        .filter(owner -> owner.name().equals(host))
                                        .isPresent())
                        .map(MemberChanges::memberName)
                        .filter(member -> isMemberName(member) && !hosted.contains(member))
                        .sorted()
                        .toList();
        List<String> delete =
                hosted.stream()
                        .filter(member -> !listed.contains(member))
                        .filter(member ->
                                HostedUri.serial(member).orElse(Long.MAX_VALUE)
                                        < topology.nextSerial())
                        .sorted()
                        .toList();
        return new MemberChanges(create, delete);
    }

    /** Returns whether the name has the form GROUP-SERIAL. */
    static boolean isMemberName(String name) {
        return HostedUri.serial(name).isPresent();
    }

    private static String memberName(String uri) {
        return HostedUri.parse(uri).map(HostedUri::member).orElse("");
    }
}
