package io.lynse.storage.log;

import io.lynse.testkit.disk.FaultyDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Adapts the in-memory {@link FaultyDisk} to the log's disk interface. */
record FaultyLogDisk(FaultyDisk disk) implements LogDisk {

    @Override
    public List<String> list() {
        return disk.list();
    }

    @Override
    public File create(String name) throws IOException {
        return new OpenFile(disk.create(name));
    }

    @Override
    public File open(String name) throws IOException {
        return new OpenFile(disk.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.forceDirectory();
    }

    @Override
    public String path(String name) {
        return disk.path(name);
    }

    private record OpenFile(FaultyDisk.MemoryFile file) implements File {

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void read(ByteBuffer into, long position) {
            file.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            file.write(from, position);
        }

        @Override
        public void sync() throws IOException {
            file.force();
        }

        @Override
        public void close() {}
    }
}
