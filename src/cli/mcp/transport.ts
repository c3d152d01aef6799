// The SDK's stdio transport answers no malformed message, and closes after a long one.

import { PassThrough, type Readable, type Writable } from 'node:stream';
import {
  deserializeMessage,
  ProtocolErrorCode,
  type RequestId,
} from '@modelcontextprotocol/server';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';
import { MAX_INPUT_BYTES } from '../../base/common/index.ts';

const NEWLINE = 0x0a;
/** What is kept of each end of an oversize message, to find its ID. */
const EDGE_BYTES = 512;
const ID = String.raw`"id"\s*:\s*(-?\d{1,15}|"[^"\\\p{Cc}]*")`;
/** An ID before the first nested value, or after the last, is that of the message. */
const LEADING_ID = new RegExp(String.raw`^\s*\{(?:[^{[]*,)?\s*${ID}\s*[,}]`, 'u');
const TRAILING_ID = new RegExp(String.raw`,\s*${ID}\s*(?:,[^{}[\]]*)?\}\s*$`, 'u');

/** Answers each line that is not a valid message with an error, and passes on the others. */
export class CheckedTransport extends StdioServerTransport {
  /** Resolves when the input has ended or the output has failed. */
  readonly closed: Promise<void>;
  readonly #input: Readable;
  readonly #accepted: PassThrough;
  #parts: Buffer[] = [];
  #bytes = 0;
  /** The start of the current line, if it is too long. */
  #head: string | undefined;

  constructor(input: Readable, output: Writable) {
    const accepted = new PassThrough();
    super(accepted, output, { maxBufferSize: Number.POSITIVE_INFINITY });
    this.#input = input;
    this.#accepted = accepted;
    this.closed = new Promise((resolve) => input.once('close', resolve).once('end', resolve));
  }

  override async start(): Promise<void> {
    await super.start();
    this.#input.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#input.on('error', (error) => this.onerror?.(error));
    void this.closed.then(() => this.#accepted.end());
  }

  override async close(): Promise<void> {
    await super.close();
    this.#input.destroy();
  }

  #receive(chunk: Buffer): void {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      this.#append(chunk.subarray(start, end));
      this.#endLine();
      start = end + 1;
    }
    this.#append(chunk.subarray(start));
  }

  #append(part: Buffer): void {
    this.#parts.push(part);
    this.#bytes += part.length;
    if (this.#bytes <= MAX_INPUT_BYTES) return;
    const bytes = Buffer.concat(this.#parts);
    this.#head ??= bytes.toString('utf8', 0, EDGE_BYTES);
    this.#parts = [bytes.subarray(-EDGE_BYTES)];
  }

  #endLine(): void {
    const line = Buffer.concat(this.#parts).toString();
    const head = this.#head;
    [this.#parts, this.#bytes, this.#head] = [[], 0, undefined];
    if (head !== undefined) {
      const problem = `The message is larger than ${MAX_INPUT_BYTES / 1e6} MB. Send only the part of the text that concerns the failure.`;
      this.#reject(findId(head, line), ProtocolErrorCode.InvalidRequest, problem);
    } else if (line.trim() !== '') this.#check(line);
  }

  #check(line: string): void {
    try {
      deserializeMessage(line);
    } catch (error) {
      // The parser's own message would quote the line, which can hold a secret.
      const [code, problem] =
        error instanceof SyntaxError
          ? [ProtocolErrorCode.ParseError, 'The line is not valid JSON.']
          : [ProtocolErrorCode.InvalidRequest, 'The line is not a JSON-RPC 2.0 message.'];
      const id = findId(line.slice(0, EDGE_BYTES), line.slice(-EDGE_BYTES));
      this.#reject(id, code, `${problem} Send one message on each line.`);
      return;
    }
    this.#accepted.write(`${line}\n`);
  }

  #reject(id: RequestId | undefined, code: number, message: string): void {
    this.send({ jsonrpc: '2.0', ...(id !== undefined && { id }), error: { code, message } }).catch(
      (error: Error) => this.onerror?.(error),
    );
  }
}

/** Without the ID in the error, a client would wait for its request until a timeout. */
function findId(head: string, tail: string): RequestId | undefined {
  const text = (LEADING_ID.exec(head) ?? TRAILING_ID.exec(tail))?.[1];
  return text?.startsWith('"') ? text.slice(1, -1) : text === undefined ? undefined : Number(text);
}
