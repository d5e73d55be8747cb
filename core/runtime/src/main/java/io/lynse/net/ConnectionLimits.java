package io.lynse.net;

import io.lynse.files.FileDescriptors;

/**
 * Divides the file descriptors among the listening ports. At least 7/16 remain for files and
 * outgoing connections. The shares are fixed, so the clients of one port cannot block another port.
 *
 * @param descriptors the limit of open files
 */
public record ConnectionLimits(int descriptors) {
    public static ConnectionLimits ofThisProcess() {
        return new ConnectionLimits(FileDescriptors.limit());
    }

    /** Returns the limit of the HTTP port, which is twice that of an additional port. */
    public int httpPort(int additionalPorts) {
        return 2 * additionalPort(additionalPorts);
    }

    /** Returns the limit of each port for Qdrant's clients or for OTLP. */
    public int additionalPort(int additionalPorts) {
        return descriptors / 8 * 3 / (additionalPorts + 2);
    }

    /** Returns the limit of all syslog ports together. */
    public int syslogPorts() {
        return descriptors / 8;
    }

    /** Returns the limit of the gRPC port for other nodes. */
    public int internalPort() {
        return descriptors / 16;
    }
}
