package io.lynse.coordinator.diagnosis;

import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;

import java.util.Collection;
import java.util.List;

/** Builds the parts that several causes and actions share. */
final class Phrases {

    private static final int NAMES_MAX = 5;

    private Phrases() {}

    /** Joins distinct names as in {@code a, b and c}, and abbreviates a long list. */
    static String list(Collection<String> names) {
        List<String> distinct = names.stream().distinct().toList();
        int size = distinct.size();
        if (size <= 1) return String.join("", distinct);
        if (size > NAMES_MAX) {
            return String.join(", ", distinct.subList(0, NAMES_MAX))
                    + " and "
                    + (size - NAMES_MAX)
                    + " more";
        }
        return String.join(", ", distinct.subList(0, size - 1)) + " and " + distinct.getLast();
    }

    /** Returns {@code shard group a} or {@code shard groups a and b}. */
    static String shardGroups(Collection<String> ids) {
        return (ids.stream().distinct().count() == 1 ? "shard group " : "shard groups ")
                + list(ids);
    }

    static List<String> groupsOf(Collection<SeenMember> members) {
        return members.stream().map(SeenMember::group).toList();
    }

    /** Returns the reason in parentheses, or an empty string if there is no reason. */
    static String detail(String reason) {
        return reason.isEmpty() ? "" : " (" + reason + ")";
    }

    /** Returns a {@code lynse cluster} command that takes a group and a member. */
    static String command(String verb, SeenMember member) {
        return "lynse cluster " + verb + " " + member.group() + " " + member.uri();
    }
}
