package io.lynse.net;

import java.math.BigInteger;
import java.net.InetAddress;

/** The IPv4 or IPv6 addresses that differ from the network only in the last {@code hostBits}. */
public record IpRange(InetAddress network, int hostBits) {

    /**
     * Parses an address or a CIDR range, without a DNS lookup.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static IpRange parse(String text) {
        String[] parts = text.split("/", 2);
        InetAddress network = InetAddress.ofLiteral(parts[0]);
        int bits = network.getAddress().length * Byte.SIZE;
        int prefix = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
        if (prefix < 0 || prefix > bits)
            throw new IllegalArgumentException("invalid prefix length: " + text);
        return new IpRange(network, bits - prefix);
    }

    boolean contains(InetAddress address) {
        byte[] expected = network.getAddress();
        byte[] actual = address.getAddress();
        BigInteger difference = new BigInteger(1, expected).xor(new BigInteger(1, actual));
        return expected.length == actual.length && difference.bitLength() <= hostBits;
    }
}
