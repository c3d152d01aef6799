import {
  type ClientCapabilities,
  type CodeAction,
  CodeActionKind,
  type Connection,
} from 'vscode-languageserver';
import { listQuickFixes } from './code-actions.ts';
import { toPath } from './files.ts';
import { overlaps } from './locations.ts';
import { listVerdicts } from './verdicts.ts';
import type { Workspace } from './workspace.ts';

/** Answers requests for lenses, hovers and code actions. Each waits for the run that includes the last edit. */
export function addRequestHandlers(
  connection: Connection,
  workspace: Workspace,
  getClient: () => ClientCapabilities,
  onError: (error: unknown) => void,
): void {
  const settle = async (uri: string) => {
    const path = toPath(uri);
    const project = path === undefined ? undefined : workspace.listProjectsOf(path)[0];
    await project?.settle();
    return path && project ? { path, project } : undefined;
  };
  const findVerdicts = async (uri: string) => {
    const found = await settle(uri);
    return found ? listVerdicts(found.project, found.path) : [];
  };
  const report = (error: unknown): never => {
    onError(error);
    throw error;
  };
  connection.onCodeLens(async ({ textDocument }) => {
    const verdicts = await findVerdicts(textDocument.uri).catch(report);
    return verdicts.map(({ range, title }) => ({ range, command: { title, command: '' } }));
  });
  connection.onHover(async ({ textDocument, position }) => {
    const all = await findVerdicts(textDocument.uri).catch(report);
    const verdicts = all.filter(({ range }) => overlaps(range, { start: position, end: position }));
    const value = verdicts.map(({ title, details }) => [title, ...details].join('\n')).join('\n\n');
    return verdicts[0]
      ? { range: verdicts[0].range, contents: { kind: 'plaintext', value } }
      : null;
  });
  connection.onCodeAction(async ({ textDocument, range, context }) => {
    if (context.only?.includes(CodeActionKind.QuickFix) === false) return [];
    const getVersion = (path = '') => workspace.documents.get(path)?.version ?? null;
    const requested = getVersion(toPath(textDocument.uri));
    const found = await settle(textDocument.uri);
    if (found === undefined) return [];
    const fixes = await listQuickFixes(found.project.current, found.path, range).catch(report);
    if (getVersion(found.path) !== requested) return [];
    const hasVersions = getClient().workspace?.workspaceEdit?.documentChanges;
    return fixes
      .filter(({ path, change }) => getVersion(path) === change.textDocument.version)
      .map(({ path, change, ...action }): CodeAction => {
        const changes = { [change.textDocument.uri]: change.edits };
        return { ...action, edit: hasVersions ? { documentChanges: [change] } : { changes } };
      });
  });
}
