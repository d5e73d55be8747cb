package io.lynse.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServerBuilder;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.lynse.config.settings.TlsSettings;

import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundleRegistry;

import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * The TLS configuration of this process: its own certificate, and the CA certificates with which it
 * verifies other nodes. Every listener and client that is built from this object uses the files
 * that {@link TlsReloader} installed last for its next connection. It is thread-safe.
 */
public final class Tls {

    /** No certificate of its own. Peers are verified with the JVM trust store. */
    public static final Tls NONE = new Tls(null, false);

    /** The name of the SSL bundle from which Spring Boot derives its certificate metrics. */
    static final String BUNDLE = "node";

    private final boolean requiresNodeCertificates;
    private final Set<ManagedChannel> channels = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile @Nullable TlsMaterial material;

    private Tls(@Nullable TlsMaterial material, boolean requiresNodeCertificates) {
        this.material = material;
        this.requiresNodeCertificates = requiresNodeCertificates;
    }

    /**
     * Loads the PEM files.
     *
     * @throws IllegalArgumentException if the files are unreadable, malformed or do not match
     */
    public static Tls of(TlsSettings files) {
        if (files.certificate() == null && files.authority() == null) return NONE;
        return new Tls(load(0, () -> PemFiles.read(files)), files.requireNodeCertificates());
    }

    private static TlsMaterial load(long version, Supplier<PemFiles> files) {
        try {
            return new TlsMaterial(version, files.get());
        } catch (RuntimeException unusable) {
            Throwable rootCause = unusable;
            while (rootCause.getCause() != null) rootCause = rootCause.getCause();
            String detail = rootCause.equals(unusable) ? "" : " (" + rootCause.getMessage() + ")";
            throw new IllegalArgumentException(
                    "--tls-certificate, --tls-private-key and --tls-authority must be readable,"
                            + " matching PEM files: "
                            + unusable.getMessage()
                            + detail,
                    unusable);
        }
    }

    /**
     * Replaces the files in use. Only one thread may call this method.
     *
     * @throws IllegalArgumentException if the files are unusable; the previous ones stay in use
     */
    void install(PemFiles files) {
        if (files.isTruncated()) {
            throw new IllegalArgumentException("a file has a BEGIN line without an END line");
        }
        TlsMaterial previous = current();
        TlsMaterial next = load(previous.version + 1, () -> files);
        String refusal = next.reasonToKeep(previous, requiresNodeCertificates, Instant.now());
        if (refusal != null) throw new IllegalArgumentException(refusal);
        material = next;
        if (next.chain.equals(previous.chain)) return;
        List<ManagedChannel> open;
        synchronized (channels) {
            open = List.copyOf(channels);
        }
        open.forEach(ManagedChannel::enterIdle);
    }

    TlsMaterial current() {
        return Objects.requireNonNull(material, "TLS is not configured");
    }

    /**
     * Returns whether this process has a certificate. If it does, all nodes of the cluster must
     * have one.
     */
    public boolean hasCertificate() {
        return material != null && !current().chain.isEmpty();
    }

    /** Returns the earliest expiry in the certificate chain, or empty without a certificate. */
    public Optional<Instant> expiry() {
        return current().chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    /** Returns the expiry of the certificate chain if it is near or has passed. */
    public Optional<Instant> imminentExpiry(Instant now) {
        return hasCertificate()
                ? CertificateChains.imminentExpiry(current().chain, now)
                : Optional.empty();
    }

    /**
     * Returns a builder for this process's gRPC port. If node certificates are required, every
     * service of the builder requires them.
     *
     * @param builders creates the builder from the port's credentials
     */
    public <B extends ServerBuilder<?>> B server(Function<ServerCredentials, B> builders) {
        if (!hasCertificate()) return builders.apply(InsecureServerCredentials.create());
        var credentials = TlsServerCredentials.newBuilder().keyManager(new NodeKeys(this::current));
        if (!requiresNodeCertificates) return builders.apply(credentials.build());
        credentials
                .trustManager(new NodeTrust(this::current))
                .clientAuth(TlsServerCredentials.ClientAuth.OPTIONAL);
        B builder = builders.apply(credentials.build());
        builder.intercept(new NodeCertificateInterceptor(this));
        return builder;
    }

    /**
     * Returns the credentials for connecting to the gRPC port of a node that uses TLS. They present
     * this process's certificate if the node asks for it.
     */
    public ChannelCredentials client() {
        if (material == null) return TlsChannelCredentials.create();
        return TlsChannelCredentials.newBuilder()
                .keyManager(new NodeKeys(this::current))
                .trustManager(new NodeTrust(this::current))
                .build();
    }

    /**
     * Makes the channel open a connection for later calls whenever the certificate changes. Running
     * calls continue. Otherwise, a connection with a rejected certificate would stay open.
     */
    public ManagedChannel reconnectOnRenewal(ManagedChannel channel) {
        if (hasCertificate()) {
            synchronized (channels) {
                channels.add(channel);
            }
        }
        return channel;
    }

    /** Like {@link #client}, for the HTTP port. */
    public SSLContext context() {
        try {
            return material == null
                    ? SSLContext.getDefault()
                    : new ReloadingContext(() -> current().context);
        } catch (NoSuchAlgorithmException unsupported) {
            throw new IllegalStateException("This JVM has no default TLS context", unsupported);
        }
    }

    /**
     * Returns a server context for clients that only write. It sends no TLS 1.3 session ticket. If
     * a client closes its socket with a ticket unread, its kernel resets the connection and
     * discards the unsent data.
     */
    public SSLContext serverContextWithoutTickets() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {new NodeKeys(this::current)}, null, null);
            // RFC 8446 limits a ticket to seven days, so the JDK issues none for a longer session.
            context.getServerSessionContext()
                    .setSessionTimeout((int) Duration.ofDays(8).toSeconds());
            context.getServerSessionContext().setSessionCacheSize(1);
            return context;
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException("This JVM does not support TLS", unsupported);
        }
    }

    /** Makes the connector serve only HTTPS, if this process has a certificate. */
    public void secure(Connector connector) {
        if (!hasCertificate()) return;
        var protocol = (AbstractHttp11Protocol<?>) connector.getProtocolHandler();
        var host = new SSLHostConfig();
        host.setHostName(protocol.getDefaultSSLHostConfigName());
        var certificate =
                new SSLHostConfigCertificate(host, SSLHostConfigCertificate.Type.UNDEFINED);
        certificate.setSslContext(new TomcatTlsContext(this::current));
        host.addCertificate(certificate);
        protocol.addSslHostConfig(host);
        protocol.setSSLEnabled(true);
        connector.setScheme("https");
        connector.setSecure(true);
    }

    /** Returns why the current authority rejects a caller's chain, or null if it accepts it. */
    public @Nullable String rejectionOf(List<X509Certificate> chain) {
        return current().rejectionOf(chain);
    }

    /** Replaces the registered bundle after a reload. */
    public void update(SslBundleRegistry registry) {
        registry.updateBundle(BUNDLE, current().bundle);
    }

    public void register(SslBundleRegistry registry) {
        if (material != null) registry.registerBundle(BUNDLE, current().bundle);
    }
}
