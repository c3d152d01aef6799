// Compares the cost of an edit in the language server between a large and a small project, and
// measures the heap over many edits.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  createMessageConnection,
  type MessageConnection,
  type PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import {
  type Cases,
  createDirectory,
  getCount,
  getRuns,
  measureInTurns,
  report,
} from './harness.ts';
import { createLinkedService, removeAddress, WEB_SERVICE, write } from './projects.ts';
import { type Server, withServer } from './server.ts';

type Files = Record<string, string>;
type Kind = (typeof KINDS)[number];
type Editor = { edit(name: string, kind: Kind): Promise<void>; probe: Server['probe'] };

const EDITS = getCount(1_000);
const WARM_UPS = 5;
const KINDS = ['stable', 'rejected', 'unstable'] as const;
/** Both faults have a fix, which the check tries. */
const CHANGES: Record<Kind, (text: string) => string> = {
  stable: (text) => text,
  rejected: (text) => text.replace('Memory: "512"', 'Memory: "4096"'),
  unstable: removeAddress,
};

const CLUSTER = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: shared-cluster } }
`;

const createFiles = (count: number, create = (_: number) => WEB_SERVICE): Files =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`web${at}.yml`, create(at)]));

const createLinked = (count: number) => ({
  ...createFiles(count, createLinkedService),
  'cluster.yml': CLUSTER,
});

/** Starts a server for the files, and passes an editor to the action. */
function withEditor(files: Files, action: (editor: Editor) => Promise<void>): Promise<void> {
  const root = createDirectory();
  for (const [name, text] of Object.entries(files)) write(root, name, text);
  return withServer('lsp --stdio', async ({ stdout, stdin, probe }) => {
    const connection = createMessageConnection(stdout, stdin);
    connection.onClose(() => connection.dispose()); // Rejects the pending request.
    connection.listen();
    await connection.sendRequest('initialize', {
      processId: null,
      capabilities: {},
      initializationOptions: { debounceMs: 0 },
      rootUri: pathToFileURL(root).href,
    });
    await connection.sendNotification('initialized', {});
    await action({ edit: createEdit(connection, root, files), probe });
  });
}

function createEdit(connection: MessageConnection, root: string, files: Files): Editor['edit'] {
  const errors = new Map<string, number>();
  connection.onNotification(
    'textDocument/publishDiagnostics',
    (published: PublishDiagnosticsParams) => {
      const { uri, diagnostics } = published;
      errors.set(uri, diagnostics.filter(({ severity }) => severity === 1).length);
    },
  );
  const opened = new Set<string>();
  let version = 0;
  return async (name, kind) => {
    version += 1;
    // No text occurs twice, so the edited stack is never in the cache.
    const text = CHANGES[kind](files[name] ?? '').replace('-prefix: web', `-prefix: web${version}`);
    const uri = pathToFileURL(join(root, name)).href;
    const textDocument = { uri, version, languageId: 'yaml' };
    await (opened.has(uri)
      ? connection.sendNotification('textDocument/didChange', {
          textDocument,
          contentChanges: [{ text }],
        })
      : connection.sendNotification('textDocument/didOpen', {
          textDocument: { ...textDocument, text },
        }));
    opened.add(uri);
    // The server answers after it has published the diagnostics of the edit.
    const lenses: unknown[] = await connection.sendRequest('textDocument/codeLens', {
      textDocument,
    });
    if (lenses.length === 0 || Boolean(errors.get(uri)) === (kind === 'stable'))
      throw new Error(`The ${kind} version of ${name} has other diagnostics than expected`);
  };
}

async function timeEdit({ edit, probe }: Editor, kind: Kind) {
  const before = await probe();
  await edit('web0.yml', kind);
  return { cpuMs: (await probe()).cpuMs - before.cpuMs };
}

function compareEdits(title: string, manyFiles: Files, fewFiles: Files): Promise<void> {
  const measure = async (many: Editor, few: Editor) => {
    const cases: Cases = {};
    for (const kind of KINDS) {
      cases[`${title}, ${kind}`] = () => timeEdit(many, kind);
      cases[`1 service, ${kind}`] = () => timeEdit(few, kind);
    }
    const { compare } = await measureInTurns(getRuns(21), cases, WARM_UPS);
    for (const kind of KINDS) compare(`${title}, ${kind}`, `1 service, ${kind}`, 'cpuMs', 3);
  };
  return withEditor(manyFiles, (many) => withEditor(fewFiles, (few) => measure(many, few)));
}

async function measureMemory({ edit, probe }: Editor): Promise<void> {
  const sizes: number[] = [];
  for (let quarter = 1, count = 0; quarter <= 4; quarter += 1) {
    for (; count < (EDITS * quarter) / 4; count += 1)
      await edit(`web${count % 4}.yml`, KINDS[count % KINDS.length] ?? 'stable');
    // Each sample has the same diagnostics.
    for (let index = 0; index < 4; index += 1) await edit(`web${index}.yml`, 'stable');
    // V8 stores optimized code in the heap, so that is subtracted.
    const { heapUsed, arrayBuffers, codeBytes, rss } = await probe(true);
    const mebibytes = (heapUsed + arrayBuffers - codeBytes) / 2 ** 20;
    report(
      `heap after ${count} edits, of ${(rss / 2 ** 20).toFixed(0)} MiB resident`,
      mebibytes,
      'MiB',
    );
    sizes.push(mebibytes);
  }
  report('heap, end / middle', Number(sizes[3]) / Number(sizes[1]), '×', 1.05);
}

await compareEdits('50 separate templates', createFiles(50), createFiles(1));
await compareEdits('50 linked templates', createLinked(49), createLinked(1));
if (EDITS > 0) await withEditor(createLinked(4), measureMemory);
