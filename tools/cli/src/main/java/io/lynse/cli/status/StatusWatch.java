package io.lynse.cli.status;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Shows the status repeatedly, for {@code --watch}. */
final class StatusWatch {

    private static final String CURSOR_HOME = "\u001b[H";
    private static final String ERASE_LINE = "\u001b[2K";
    private static final String ERASE_BELOW = "\u001b[J";

    enum Display {
        /** Redraws a terminal, and omits the lines that would scroll the headline away. */
        SCREEN,
        /** Redraws a terminal with every line. */
        FULL_SCREEN,
        /** Appends each status below its time. */
        LOG,
        /** Appends each status without additions. */
        RECORDS
    }

    private final PrintWriter out;
    private final Display display;
    private final Duration interval;

    StatusWatch(PrintWriter out, Display display, Duration interval) {
        this.out = out;
        this.display = display;
        this.interval = interval;
    }

    /** Shows one frame per interval. Returns when the output is closed. */
    void run(Supplier<List<String>> frames) throws InterruptedException {
        while (true) {
            List<String> lines = frames.get();
            LocalTime now = LocalTime.now(ZoneId.systemDefault());
            out.print(frame(display, "updated %tT".formatted(now), lines));
            if (out.checkError()) return; // checkError also flushes
            Thread.sleep(interval);
        }
    }

    static String frame(Display display, String title, List<String> lines) {
        return switch (display) {
            case RECORDS -> String.join("\n", lines) + "\n";
            case LOG -> title + "\n" + String.join("\n", lines) + "\n\n";
            case SCREEN -> redraw(title, fit(lines));
            case FULL_SCREEN -> redraw(title, lines);
        };
    }

    // Clearing the whole screen first would flicker. A final line feed would scroll a full screen.
    private static String redraw(String title, List<String> lines) {
        var frame = new StringBuilder(CURSOR_HOME);
        for (String line : lines) frame.append(ERASE_LINE).append(line).append('\n');
        return frame.append(ERASE_BELOW).append(title).append(", Ctrl-C to stop ").toString();
    }

    private static List<String> fit(List<String> lines) {
        if (StatusScreen.height(lines) <= StatusScreen.LINES_MAX) return lines;
        var kept = new ArrayList<>(lines);
        while (StatusScreen.height(kept) >= StatusScreen.LINES_MAX) kept.removeLast();
        kept.add((lines.size() - kept.size()) + " more lines; run lynse status without --watch");
        return kept;
    }
}
