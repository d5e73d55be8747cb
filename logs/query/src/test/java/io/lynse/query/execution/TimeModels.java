package io.lynse.query.execution;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** Models of the commands that use the calendar. */
final class TimeModels {
    private TimeModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("bucket", TimeModels::bucket),
                new CommandModels.Model("convert", TimeModels::convert));
    }

    private static void bucket(RandomQuery query) {
        if (!query.hasTime) return;
        if (query.zone == null)
            query.zone = ZoneId.of(query.generator.pick("Europe/Berlin", "Asia/Kathmandu", "UTC"));
        String span = query.generator.pick("1d", "1w", "1w@w1", "1mon", "1q", "1y");
        ZoneId zone = query.zone;
        query.update(
                "bucket span=" + span + " _time",
                row -> {
                    LocalDate day = RandomQuery.time(row).atZone(zone).toLocalDate();
                    while (!startsBucket(day, span)) day = day.minusDays(1);
                    row.put("_time", day.atStartOfDay(zone).toInstant());
                });
    }

    private static void convert(RandomQuery query) {
        if (!query.hasTime) return;
        String target = query.target();
        query.update(
                "convert ctime(_time) as " + target + " timeformat=\"%d.%m. %Hh\"",
                row -> {
                    ZoneId zone = query.zone == null ? ZoneOffset.UTC : query.zone;
                    row.put(
                            target,
                            DateTimeFormatter.ofPattern("dd.MM. HH'h'")
                                    .format(RandomQuery.time(row).atZone(zone)));
                });
    }

    private static boolean startsBucket(LocalDate day, String span) {
        return switch (span) {
            case "1w" -> day.getDayOfWeek() == DayOfWeek.SUNDAY;
            case "1w@w1" -> day.getDayOfWeek() == DayOfWeek.MONDAY;
            case "1mon" -> day.getDayOfMonth() == 1;
            case "1q" -> day.getDayOfMonth() == 1 && day.getMonthValue() % 3 == 1;
            case "1y" -> day.getDayOfYear() == 1;
            default -> true;
        };
    }
}
