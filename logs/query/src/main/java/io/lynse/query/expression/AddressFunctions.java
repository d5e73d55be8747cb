package io.lynse.query.expression;

import io.lynse.query.syntax.DecimalText;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** The functions on IP addresses. They never resolve a name. */
final class AddressFunctions {
    /** Java also accepts short forms such as 10.1, and zones, which it looks up. */
    private static final Pattern ADDRESS =
            Pattern.compile("\\d{1,3}(?:\\.\\d{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

    private static final class Network {
        private final byte[] address;
        private final int bits;

        Network(byte[] address, int bits) {
            this.address = address;
            this.bits = bits;
        }

        boolean contains(String text) {
            byte[] other = parse(text);
            if (other == null || other.length != address.length) return false;
            int at = Arrays.mismatch(address, other);
            if (at < 0) return true;
            int difference = (address[at] ^ other[at]) << 24;
            return at * Byte.SIZE + Integer.numberOfLeadingZeros(difference) >= bits;
        }
    }

    private AddressFunctions() {}

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case CIDRMATCH -> cidrMatch(call);
            case IPMASK -> {
                String mask = call.literal(0);
                if (mask != null && mask(mask, mask) == null)
                    throw call.invalid(0, "an IPv4 mask", "Example: ipmask(\"255.255.0.0\", ip)");
                yield call.strict(values ->
                        Multivalues.map(
                                values.get(1), address -> mask(values.getFirst(), address)));
            }
            default -> throw call.wrongFamily();
        };
    }

    private static Node cidrMatch(FunctionCall call) {
        String literal = call.literal(0);
        if (literal == null) {
            return call.anyTexts((cidr, address) -> {
                Network network = network(cidr);
                return network != null && network.contains(address);
            });
        }
        Network network = network(literal);
        if (network == null)
            throw call.invalid(0, "a network", "Example: cidrmatch(\"10.0.0.0/8\", client_ip)");
        return call.anyTexts((_, address) -> network.contains(address));
    }

    private static @Nullable Network network(String cidr) {
        int slash = cidr.indexOf('/');
        byte[] address = parse(slash < 0 ? cidr : cidr.substring(0, slash));
        if (address == null) return null;
        int bitsMax = address.length * Byte.SIZE;
        if (slash < 0) return new Network(address, bitsMax);
        return DecimalText.parse(cidr.substring(slash + 1)) instanceof Long bits
                        && bits >= 0
                        && bits <= bitsMax
                ? new Network(address, bits.intValue())
                : null;
    }

    private static @Nullable String mask(Object mask, Object address) {
        byte[] kept = parse(Values.text(Multivalues.single(mask)));
        byte[] bytes = parse(Values.text(address));
        if (kept == null || bytes == null || kept.length != 4 || bytes.length != 4) return null;
        var masked = new StringJoiner(".");
        for (int i = 0; i < 4; i++) masked.add(Integer.toString(kept[i] & bytes[i] & 0xff));
        return masked.toString();
    }

    private static byte @Nullable [] parse(String text) {
        if (!ADDRESS.matcher(text).matches()) return null;
        try {
            return InetAddress.ofLiteral(text).getAddress();
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }
}
