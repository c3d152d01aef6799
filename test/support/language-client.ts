import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import {
  type CodeAction,
  type CodeLens,
  type Diagnostic,
  type Range,
  StreamMessageReader,
  type TextDocumentEdit,
  type TextEdit,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { ROOT } from './root.ts';
import { HANG_LIMIT_MS } from './time-limits.ts';

/** A message from the server. */
export interface Received {
  readonly id?: number | null;
  readonly method?: string;
  // biome-ignore lint/suspicious/noExplicitAny: each method has its own parameters
  readonly params?: any;
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string };
}

const WHOLE_FILE: Range = { start: { line: 0, character: 0 }, end: { line: 1e6, character: 0 } };
const CAPABILITIES = {
  workspace: {
    workspaceFolders: true,
    workspaceEdit: { documentChanges: true },
    didChangeWatchedFiles: { dynamicRegistration: true },
    codeLens: { refreshSupport: true },
  },
};

export type LanguageClient = ReturnType<typeof startLanguageServer>;

export function toUri(path: string): string {
  return pathToFileURL(path).href;
}

/** Runs `overcast-cfn lsp` in a new process, and acts as an editor. Files are named by path. */
export function startLanguageServer(
  args: readonly string[] = [],
  nodeArgs: readonly string[] = [],
) {
  const bin = join(ROOT, 'bin/overcast-cfn.js');
  const child = spawn(process.execPath, [...nodeArgs, bin, 'lsp', '--stdio', ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  // A server that has exited can no longer be answered.
  child.stdin.on('error', (error: NodeJS.ErrnoException) =>
    assert.match(`${error.code}`, /^(EPIPE|EOF)$/),
  );
  const exited = once(child, 'exit').then(([code]) => code as number | null);
  const received: Received[] = [];
  const events = new EventEmitter();
  const documents = new Map<string, TextDocument>();
  let lastId = 0;
  const write = (text: string) => void child.stdin.write(text);
  const send = (message: object) => write(frame(JSON.stringify({ jsonrpc: '2.0', ...message })));
  const notify = (method: string, params?: object) => send({ method, params });
  const reader = new StreamMessageReader(child.stdout);
  reader.onError((error) => events.emit('error', error));
  reader.listen((message) => {
    const { id, method } = message as Received;
    if (method !== undefined && id !== undefined && child.stdin.writable)
      send({ id, result: null });
    received.push(message as Received);
    events.emit('message');
  });
  const waitFor = async <T>(find: () => T): Promise<NonNullable<T>> => {
    for (;;) {
      const found = find();
      if (found) return found;
      await once(events, 'message', { signal: AbortSignal.timeout(HANG_LIMIT_MS) });
    }
  };
  const request = async <T>(method: string, params?: object): Promise<T> => {
    const id = ++lastId;
    send({ id, method, params });
    const { result, error } = await waitFor(() =>
      received.find((one) => one.id === id && one.method === undefined),
    );
    if (error) throw new Error(error.message);
    return result as T;
  };
  const identify = (path: string) => ({ uri: documents.get(path)?.uri ?? toUri(path) });
  const listPublished = (path: string) =>
    received
      .filter(({ method }) => method === 'textDocument/publishDiagnostics')
      .map(({ params }) => params as { uri: string; version?: number; diagnostics: Diagnostic[] })
      .filter(({ uri }) => fileURLToPath(uri) === path);
  /** Opens the file, or changes its text. */
  const type = (path: string, text: string, uri = identify(path).uri) => {
    const version = (documents.get(path)?.version ?? 0) + 1;
    documents.set(path, TextDocument.create(uri, 'yaml', version, text));
    const textDocument = { uri, version };
    if (version > 1) notify('textDocument/didChange', { textDocument, contentChanges: [{ text }] });
    else
      notify('textDocument/didOpen', { textDocument: { ...textDocument, languageId: '', text } });
  };
  const readLenses = (path: string) =>
    request<CodeLens[]>('textDocument/codeLens', { textDocument: identify(path) });
  return {
    child,
    exited,
    received,
    documents,
    write,
    notify,
    request,
    waitFor,
    listPublished,
    type,
    async initialize(folders: readonly string[], options: object = {}) {
      await request('initialize', {
        processId: null,
        capabilities: CAPABILITIES,
        initializationOptions: { debounceMs: 0, ...options },
        workspaceFolders: folders.map((path) => ({ uri: toUri(path), name: path })),
      });
      notify('initialized', {});
    },
    changeFolders(added: readonly string[], removed: readonly string[] = []) {
      const toFolders = (paths: readonly string[]) => paths.map((path) => ({ uri: toUri(path) }));
      const event = { added: toFolders(added), removed: toFolders(removed) };
      notify('workspace/didChangeWorkspaceFolders', { event });
    },
    save: (path: string) => notify('textDocument/didSave', { textDocument: identify(path) }),
    close(path: string) {
      notify('textDocument/didClose', { textDocument: identify(path) });
      documents.delete(path);
    },
    readLenses,
    readTitles: async (path: string) => (await readLenses(path)).map((one) => one.command?.title),
    /** A request is answered after the pending run, so the last message is then current. */
    async readDiagnostics(path: string): Promise<readonly Diagnostic[]> {
      await readLenses(path);
      return listPublished(path).at(-1)?.diagnostics ?? [];
    },
    readActions: (path: string, range = WHOLE_FILE) =>
      request<CodeAction[]>('textDocument/codeAction', {
        textDocument: identify(path),
        range,
        context: { diagnostics: [] },
      }),
    /** Applies the action to its open file, and returns the new text. */
    apply(action: CodeAction | undefined): string {
      const [change] = (action?.edit?.documentChanges ?? []) as TextDocumentEdit[];
      const path = change && fileURLToPath(change.textDocument.uri);
      const document = documents.get(path ?? '');
      if (!path || !document || document.version !== change.textDocument.version)
        throw new Error('The action has no edit for the current version of an open file');
      const text = TextDocument.applyEdits(document, change.edits as TextEdit[]);
      type(path, text);
      return text;
    },
    stop() {
      child.stdin.end();
      return exited;
    },
  };
}

export function frame(body: string): string {
  return `Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
}
