package io.lynse.events.extract;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The offsets of zone abbreviations, such as {@code CEST}. */
public final class ZoneAbbreviations {
    /** Each row is an offset and the abbreviations whose usual meaning it is. */
    private static final Map<String, ZoneOffset> USUAL =
            parse(
                    """
                    -11:00 SST
                    -10:00 HST
                    -09:00 AKST HDT
                    -08:00 PST AKDT
                    -07:00 MST PDT
                    -06:00 CST MDT
                    -05:00 EST CDT
                    -04:00 AST EDT
                    -03:30 NST
                    -03:00 ADT ART BRT
                    -02:30 NDT
                    +00:00 WET
                    +01:00 CET MET MEZ BST WAT WEST
                    +02:00 CEST MEST MESZ EET CAT SAST
                    +03:00 EEST MSK IDT EAT TRT
                    +05:00 PKT
                    +05:30 IST
                    +05:45 NPT
                    +07:00 WIB ICT
                    +08:00 HKT SGT MYT PHT AWST WITA
                    +09:00 JST KST WIT
                    +09:30 ACST
                    +10:00 AEST ChST
                    +10:30 ACDT
                    +11:00 AEDT
                    +12:00 NZST
                    +13:00 NZDT
                    """);

    private static final Set<String> WORDS =
            Set.of(
                    "ADT", "ART", "AST", "CAT", "EAT", "MET", "PKT", "SAST", "SST", "WEST", "WET",
                    "WIT");

    private static final Map<String, List<RegionalMeaning>> REGIONAL =
            Map.of(
                    "CST",
                    List.of(
                            meaning("+08", "Asia/Shanghai", "Asia/Taipei", "Asia/Macau", "+08"),
                            meaning("-05", "America/Havana")),
                    "CDT",
                    List.of(meaning("-04", "America/Havana")),
                    "IST",
                    List.of(meaning("+02", "Asia/Jerusalem", "+02"), meaning("+01", "Eire", "+01")),
                    "PST",
                    List.of(meaning("+08", "Asia/Manila")),
                    "BST",
                    List.of(meaning("+06", "Asia/Dhaka", "+06")),
                    "AST",
                    List.of(meaning("+03", "Asia/Riyadh", "Asia/Baghdad", "Asia/Qatar", "+03")));

    /** The offset that an abbreviation has for senders in the given zones. */
    private record RegionalMeaning(ZoneOffset offset, List<ZoneId> zones) {}

    private ZoneAbbreviations() {}

    /** Returns the offset that the abbreviation has for the sender, or null if it is unknown. */
    public static @Nullable ZoneOffset offset(String abbreviation, ZoneId sender) {
        for (RegionalMeaning meaning : REGIONAL.getOrDefault(abbreviation, List.of())) {
            for (ZoneId zone : meaning.zones()) {
                // An alias, such as PRC, has another id but the same rules.
                if (zone.getRules().equals(sender.getRules())) return meaning.offset();
            }
        }
        return USUAL.get(abbreviation);
    }

    /** Returns whether the abbreviation is also a word that can start a message. */
    static boolean isWord(String abbreviation) {
        return WORDS.contains(abbreviation);
    }

    private static RegionalMeaning meaning(String offset, String... zones) {
        return new RegionalMeaning(
                ZoneOffset.of(offset), List.of(zones).stream().map(ZoneId::of).toList());
    }

    private static Map<String, ZoneOffset> parse(String table) {
        var offsets = new HashMap<String, ZoneOffset>();
        for (String row : table.lines().toList()) {
            String[] words = row.split(" ", -1);
            for (int i = 1; i < words.length; i++) offsets.put(words[i], ZoneOffset.of(words[0]));
        }
        return offsets;
    }
}
