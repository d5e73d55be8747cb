package io.lynse.tls;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks certificate chains, which start with the process's own certificate. Reads no clock. */
final class CertificateChains {

    private static final Duration EXPIRY_NOTICE_MAX = Duration.ofDays(14);

    /** By default, cert-manager renews a certificate earlier: with a third of its lifetime left. */
    private static final int LIFETIME_PER_NOTICE = 5;

    private CertificateChains() {}

    /** Throws IllegalArgumentException with the cause if a key store would refuse the chain. */
    static void requireOrdered(List<X509Certificate> chain) {
        if (Set.copyOf(chain).size() < chain.size()) {
            throw new IllegalArgumentException(
                    "the chain contains a certificate twice; remove the duplicate");
        }
        for (int i = 1; i < chain.size(); i++) {
            if (!isIssuer(chain.get(i), chain.get(i - 1))) {
                throw new IllegalArgumentException(
                        "certificate %d of the chain is not the issuer of certificate %d;"
                                        .formatted(i + 1, i)
                                + " put the node's certificate first, and then each issuer in"
                                + " order");
            }
        }
    }

    /** Describes the first certificate that is outside its validity period, or returns null. */
    static @Nullable String validityFault(List<X509Certificate> chain, Instant now) {
        for (X509Certificate certificate : chain) {
            String name = "the certificate '" + certificate.getSubjectX500Principal() + "'";
            if (now.isAfter(end(certificate))) return name + " expired at " + end(certificate);
            if (now.isBefore(start(certificate)))
                return name + " is not valid before " + start(certificate);
        }
        return null;
    }

    /**
     * Returns whether a chain is shorter than the previous one, and leads neither to the same
     * issuer nor to a root. This finds a missing intermediate although only the clients know the
     * root.
     */
    static boolean lacksIntermediate(List<X509Certificate> previous, List<X509Certificate> next) {
        X509Certificate last = next.getLast();
        return !isIssuer(last, last)
                && !last.getIssuerX500Principal()
                        .equals(previous.getLast().getIssuerX500Principal())
                && next.size() < previous.stream().filter(each -> !isIssuer(each, each)).count();
    }

    /** Returns the earliest expiry among the certificates whose renewal is overdue. */
    static Optional<Instant> imminentExpiry(List<X509Certificate> chain, Instant now) {
        return chain.stream()
                .filter(each -> isRenewalOverdue(start(each), end(each), now))
                .map(CertificateChains::end)
                .min(Comparator.naturalOrder());
    }

    /**
     * The notice shrinks with the lifetime, so that a new short-lived certificate is not overdue.
     */
    static boolean isRenewalOverdue(Instant start, Instant end, Instant now) {
        Duration share = Duration.between(start, end).abs().dividedBy(LIFETIME_PER_NOTICE);
        return now.isAfter(end.minus(Collections.min(List.of(share, EXPIRY_NOTICE_MAX))));
    }

    private static boolean isIssuer(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static Instant start(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
