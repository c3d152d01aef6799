import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { ChannelOpener } from './channels.ts';
import type { Cluster } from './cluster.ts';

const DATA_CHANNEL = 0;
/** The data and error channels each start with the port number. */
const PORT_BYTES = 2;

/** The method rejects with the system's error, such as `EADDRINUSE`, if it cannot listen. */
export function createForwarder(open: ChannelOpener, closing: AbortSignal): Cluster['forward'] {
  return async (getPod, port, { address, port: localPort = 0, onError }) => {
    closing.throwIfAborted();
    const sockets = new Set<Socket>();
    const server = createServer({ pauseOnConnect: true, noDelay: true }, async (socket) => {
      sockets.add(socket.once('close', () => sockets.delete(socket)));
      try {
        await relay(open, `/pods/${getPod()}/portforward?ports=${port}`, socket);
        socket.end().resume();
      } catch (error) {
        if (!socket.destroyed) onError?.(error);
        socket.destroy();
      }
    });
    const close = () => {
      closing.removeEventListener('abort', close);
      server.close();
      for (const socket of sockets) socket.destroy();
    };
    await once(server.listen(localPort, address), 'listening');
    const { port: listening } = server.address() as AddressInfo;
    if (closing.aborted) close();
    else closing.addEventListener('abort', close);
    return { port: listening, close };
  };
}

function relay(open: ChannelOpener, path: string, socket: Socket): Promise<void> {
  const broken = new AbortController();
  socket.on('error', (error) => broken.abort(error));
  const started = new Set<number>();
  return open({
    path,
    protocols: ['v4.channel.k8s.io'],
    signal: broken.signal,
    onOpen(channels) {
      // The protocol cannot close only one direction.
      if (socket.destroyed) channels.end();
      else channels.sendFrom(socket.once('close', channels.end));
    },
    onData(channel, message, channels) {
      const data = message.subarray(started.has(channel) ? 0 : PORT_BYTES);
      started.add(channel);
      if (data.length === 0 || !socket.writable) return;
      if (channel === DATA_CHANNEL) channels.writeTo(socket, data);
      else socket.end(); // Nothing listens on the port, or the pod reset the connection.
    },
  });
}
