package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The argument of {@code ip()}: an address, a range or a network. Never resolves a name. */
public final class AddressRange {
    private static final String V4 = "\\d{1,3}(?:\\.\\d{1,3}){3}";
    private static final String V6 = "[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}";
    private static final Pattern ADDRESS =
            Pattern.compile(V4 + "|" + V6 + "(?:(?:\\.\\d{1,3}){3})?");
    private static final Pattern V4_IN_LINE =
            Pattern.compile("(?<!\\d)(?<!\\d\\.)" + V4 + "(?!\\.?\\d)");
    private static final Pattern V6_IN_LINE = Pattern.compile("(?<!\\w)" + V6 + "(?!\\w)");
    private static final Pattern NETWORK = Pattern.compile("([^/]++)/(\\d{1,3})");

    private final byte[] first;
    private final byte[] last;

    private AddressRange(byte[] first, byte[] last) {
        this.first = first;
        this.last = last;
    }

    /** Throws IllegalArgumentException if the text is invalid. */
    public static AddressRange parse(String text) {
        Matcher network = NETWORK.matcher(text);
        String[] ends = network.matches() ? new String[] {network.group(1)} : text.split("-", 2);
        byte[] first = address(ends[0]);
        byte[] last = address(ends[ends.length - 1]);
        if (first == null
                || last == null
                || first.length != last.length
                || Arrays.compareUnsigned(first, last) > 0)
            throw new IllegalArgumentException(
                    "ip() needs an address, a range such as 10.0.0.1-10.0.0.9, or a network such as"
                            + " 10.0.0.0/8");
        int bits = first.length * Byte.SIZE;
        int prefix = network.matches() ? Integer.parseInt(network.group(2)) : bits;
        if (prefix > bits)
            throw new IllegalArgumentException(
                    "the prefix in ip() has more than " + bits + " bits");
        for (int bit = prefix; bit < bits; bit++) {
            int mask = 0x80 >> (bit % Byte.SIZE);
            first[bit / Byte.SIZE] &= (byte) ~mask;
            last[bit / Byte.SIZE] |= (byte) mask;
        }
        return new AddressRange(first, last);
    }

    /** Returns whether the text contains an address of this range. */
    public boolean occursIn(String text) {
        for (Matcher found = (first.length == 4 ? V4_IN_LINE : V6_IN_LINE).matcher(text);
                found.find(); ) {
            QueryWork.count(QueryWork.ITEM_STEPS);
            byte[] address = address(found.group());
            if (address != null
                    && address.length == first.length
                    && Arrays.compareUnsigned(first, address) <= 0
                    && Arrays.compareUnsigned(address, last) <= 0) return true;
        }
        return false;
    }

    private static byte @Nullable [] address(String text) {
        if (!ADDRESS.matcher(text).matches()) return null;
        try {
            return InetAddress.ofLiteral(text).getAddress();
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }
}
