import type { IncomingMessage } from 'node:http';
import type { Readable, Writable } from 'node:stream';
import { ClusterError } from './cluster.ts';
import type { WebSocket, WebSocketClass } from './package.ts';
import { readFailure, type Transport } from './transport.ts';

export interface ChannelRequest {
  readonly path: string;
  readonly protocols: readonly string[];
  readonly signal: AbortSignal;
  onOpen(channels: Channels): void;
  onData(channel: number, data: Buffer, channels: Channels): void;
}

/** A WebSocket in which the first byte of each message is the number of a stream. */
export interface Channels {
  readonly protocol: string;
  send(channel: number, data: Buffer | string): void;
  /** Sends a stream's data as channel 0 until the connection closes. */
  sendFrom(source: Readable): void;
  /** Writes data, and stops receiving while the destination is full. */
  writeTo(destination: Writable, data: Buffer): void;
  /** Closes the connection after the data that was sent. */
  end(): void;
}

/** Short, because a lost node also causes status 500. */
const RETRY_FOR_MS = 2_000;

/** Resolves when the connection closes. */
export type ChannelOpener = (request: ChannelRequest) => Promise<void>;

export function createChannelOpener(transport: Transport, Socket: WebSocketClass): ChannelOpener {
  const open: ChannelOpener = async ({ path, protocols, signal: own, onOpen, onData }) => {
    const credentials = await transport.authenticate();
    const signals = [transport.closing, own];
    for (const signal of signals) signal.throwIfAborted();
    const options = { ...credentials, handshakeTimeout: transport.timing.timeoutMs };
    const socket = new Socket(transport.url.replace('http', 'ws') + path, [...protocols], options);
    const channels = toChannels(socket);
    let abort = () => {};
    let isOpen = false;
    try {
      await new Promise<void>((resolve, reject) => {
        abort = () => reject(signals.find(({ aborted }) => aborted)?.reason);
        for (const signal of signals) signal.addEventListener('abort', abort);
        socket
          .on('open', () => {
            isOpen = true;
            onOpen(channels);
          })
          .on('message', (data: Buffer) => onData(data[0] ?? -1, data.subarray(1), channels))
          .on('unexpected-response', (_, response: IncomingMessage) =>
            readFailure(response).then(reject, reject),
          )
          .on('error', (cause: Error) => {
            // An open connection closes next, and must not be retried: its command may have run.
            if (!isOpen) reject(new ClusterError(cause.message, undefined, { cause }));
          })
          .on('close', () => resolve());
      });
    } finally {
      for (const signal of signals) signal.removeEventListener('abort', abort);
      socket.terminate();
    }
  };
  return (request) =>
    transport.retry({ retryForMs: RETRY_FOR_MS, signal: request.signal }, () => open(request));
}

function toChannels(socket: WebSocket): Channels {
  const send = (channel: number, data: Buffer | string, onSent?: () => void) =>
    socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(data)]), onSent);
  return {
    get protocol() {
      return socket.protocol;
    },
    send,
    sendFrom(source) {
      let isOpen = true;
      const onData = (data: Buffer | string) => {
        source.pause();
        send(0, data, () => isOpen && source.resume());
      };
      source.on('data', onData).resume();
      socket.once('close', () => {
        isOpen = false;
        source.off('data', onData).pause();
      });
    },
    writeTo(destination, data) {
      const wasFull = destination.writableNeedDrain;
      if (destination.write(data) || wasFull) return;
      socket.pause();
      destination.once('drain', () => socket.resume());
    },
    end() {
      socket.resume();
      socket.close();
    },
  };
}
