package io.lynse.query.logql.template.time;

import java.time.LocalDateTime;
import java.util.function.Consumer;

/** Writes a time in a {@link Layout}. */
public final class TimeFormatter {
    private TimeFormatter() {}

    public static void format(GoTime time, String layout, Consumer<String> out) {
        LocalDateTime wall = time.wallClock();
        int literal = 0;
        for (int at = 0; at < layout.length(); ) {
            String element = Layout.elementAt(layout, at);
            if (element.isEmpty()) {
                at++;
                continue;
            }
            out.accept(layout.substring(literal, at));
            out.accept(text(element, time, wall));
            at += element.length();
            literal = at;
        }
        out.accept(layout.substring(literal));
    }

    /** Returns the name of a month from 1 to 12. */
    public static String month(int month) {
        return Layout.MONTHS.get(month - 1);
    }

    /** Returns the name of a day from 0, which is Sunday. */
    public static String weekday(int day) {
        return Layout.WEEKDAYS.get(day % 7);
    }

    private static String text(String element, GoTime time, LocalDateTime wall) {
        int digits = element.length();
        return switch (element) {
            case "2006" -> (time.year() < 0 ? "-" : "") + padded(Math.abs(time.year()), 4, "0");
            case "06" -> padded(Math.max(time.year(), 0) % 100, 2, "0");
            case "January" -> month(wall.getMonthValue());
            case "Jan" -> month(wall.getMonthValue()).substring(0, 3);
            case "1", "01" -> padded(wall.getMonthValue(), digits, "0");
            case "Monday" -> weekday(wall.getDayOfWeek().getValue());
            case "Mon" -> weekday(wall.getDayOfWeek().getValue()).substring(0, 3);
            case "2", "02" -> padded(wall.getDayOfMonth(), digits, "0");
            case "_2" -> padded(wall.getDayOfMonth(), digits, " ");
            case "002" -> padded(wall.getDayOfYear(), digits, "0");
            case "__2" -> padded(wall.getDayOfYear(), digits, " ");
            case "15" -> padded(wall.getHour(), digits, "0");
            case "3", "03" -> padded((wall.getHour() + 11) % 12 + 1, digits, "0");
            case "4", "04" -> padded(wall.getMinute(), digits, "0");
            case "5", "05" -> padded(wall.getSecond(), digits, "0");
            case "PM" -> wall.getHour() < 12 ? "AM" : "PM";
            case "pm" -> wall.getHour() < 12 ? "am" : "pm";
            case "MST" -> {
                String name = time.zone().abbreviation(time.epochSeconds());
                yield name.isEmpty() ? offset(time.offsetSeconds(), "-0700") : name;
            }
            default ->
                    Layout.isFraction(element)
                            ? fraction(time.nanos(), element)
                            : offset(time.offsetSeconds(), element);
        };
    }

    private static String fraction(int nanos, String element) {
        String digits = padded(nanos, 9, "0");
        int end = Math.min(element.length() - 1, 9);
        if (element.endsWith("9")) {
            while (end > 0 && digits.charAt(end - 1) == '0') end--;
        }
        return end == 0 ? "" : element.charAt(0) + digits.substring(0, end);
    }

    static String offset(int seconds, String element) {
        if (seconds == 0 && element.startsWith("Z")) return "Z";
        String separator = element.contains(":") ? ":" : "";
        int parts = element.replace(":", "").length() / 2;
        int size = Math.abs(seconds);
        return (seconds <= -60 ? "-" : "+")
                + padded(size / 3600, 2, "0")
                + (parts > 1 ? separator + padded(size / 60 % 60, 2, "0") : "")
                + (parts > 2 ? separator + padded(size % 60, 2, "0") : "");
    }

    private static String padded(long number, int width, String filler) {
        String digits = Long.toString(number);
        return filler.repeat(Math.max(width - digits.length(), 0)) + digits;
    }
}
