package dev.checkedraft.host.net;

import dev.checkedraft.host.disk.DiskFiles;
import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A selector provider that remembers the selectors of a node's event loop, so that they can be closed. Netty may leave
 * them open if its thread dies, and a socket keeps its port for as long as it is registered with a selector.
 */
final class Selectors extends SelectorProvider {
    private final SelectorProvider system = SelectorProvider.provider();
    private final List<Selector> opened = new CopyOnWriteArrayList<>();

    /** Closes all selectors. Call it only after the event loop's thread has ended. */
    void closeAll() {
        opened.forEach(DiskFiles::closeQuietly);
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        AbstractSelector selector = system.openSelector();
        opened.add(selector);
        return selector;
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return system.openDatagramChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return system.openDatagramChannel(family);
    }

    @Override
    public Pipe openPipe() throws IOException {
        return system.openPipe();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return system.openServerSocketChannel();
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return system.openSocketChannel();
    }
}
