package io.lynse.maintenance.retention;

import io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry;
import io.lynse.text.Quantities;

import java.util.ArrayList;
import java.util.List;

/** Builds surveys of the nodes n0, n1 and so on. */
final class Surveys {
    static final long NOW = 1_800_000_000_000L;

    private Surveys() {}

    /** Each word is a retention, {@code unset} or {@code down}. */
    static SettingsSurvey files(String words) {
        return files(words, NodeRegistry.PERMANENT);
    }

    static SettingsSurvey files(String words, NodeRegistry registry) {
        var nodes = new ArrayList<String>();
        var reports = new ArrayList<SettingsReport>();
        for (String word : words.split(" ", -1)) {
            String node = "n" + nodes.size();
            nodes.add(node);
            if (word.equals("down")) continue;
            var retention = word.equals("unset") ? null : Quantities.duration(word);
            reports.add(new SettingsReport(node, retention, null, NOW, null));
        }
        return new SettingsSurvey(nodes, reports, registry);
    }

    /** The wall clocks are offsets from {@link #NOW}, and every retention clock is at that time. */
    static SettingsSurvey clocks(long... offsetsMillis) {
        var reports = new ArrayList<SettingsReport>();
        for (long offset : offsetsMillis)
            reports.add(new SettingsReport("n" + reports.size(), null, null, NOW + offset, NOW));
        return new SettingsSurvey(List.of(), reports, NodeRegistry.PERMANENT);
    }
}
