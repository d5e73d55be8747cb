package io.lynse.tls;

import org.jspecify.annotations.Nullable;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Presents the current certificate, regardless of the issuers that the peer asks for. The peer can
 * then report why it rejects the certificate.
 *
 * <p>A handshake fetches the certificate and the key in separate calls. The alias names a version
 * of the files, so that a reload between those calls cannot mix two versions.
 */
final class NodeKeys extends X509ExtendedKeyManager {

    private static final int VERSIONS_MAX = 2;

    private record Choice(X509ExtendedKeyManager keys, String alias) {}

    private final Supplier<TlsMaterial> current;
    private final ConcurrentSkipListMap<Long, Choice> choices = new ConcurrentSkipListMap<>();

    NodeKeys(Supplier<TlsMaterial> current) {
        this.current = current;
    }

    private @Nullable String choose(String... keyTypes) {
        TlsMaterial material = current.get();
        String alias = material.keys.chooseClientAlias(keyTypes, null, null);
        if (alias == null) return null;
        choices.putIfAbsent(material.version, new Choice(material.keys, alias));
        choices.headMap(material.version - VERSIONS_MAX, true).clear();
        return Long.toString(material.version);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        String alias = choose(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Choice choice = choices.get(Long.valueOf(alias));
        return choice == null ? null : choice.keys().getCertificateChain(choice.alias());
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Choice choice = choices.get(Long.valueOf(alias));
        return choice == null ? null : choice.keys().getPrivateKey(choice.alias());
    }
}
