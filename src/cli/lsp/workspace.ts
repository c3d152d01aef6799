import { homedir } from 'node:os';
import { dirname } from 'node:path';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { CONFIG_FILES } from '../../base/common/index.ts';
import { isWithin } from '../watch/source-filter.ts';
import { type OpenFile, readOpenFile, resemblesTemplate } from './documents.ts';
import { findAncestor } from './files.ts';
import { openProject, type Project, type ProjectHost } from './project.ts';

const PROJECT_MARKERS = [...CONFIG_FILES, '.git'];

/** The folders and files that are open in the editor, and the projects that they belong to. */
export class Workspace {
  /** Each is a project. Only these may run code, because the user opened them. */
  readonly folders = new Set<string>();
  readonly documents = new Map<string, TextDocument>();
  readonly projects = new Map<string, Project>();
  /** The project of each open template that is in no folder. */
  readonly #looseRoots = new Map<string, string>();
  readonly #files = new Map<string, OpenFile>();
  readonly #host: ProjectHost;

  constructor(host: Omit<ProjectHost, 'readOpenFiles'>) {
    this.#host = { ...host, readOpenFiles: (root) => this.#readOpenFiles(root) };
  }

  /** Lists the projects that contain a file. The first one reports its diagnostics. */
  listProjectsOf(path: string): readonly Project[] {
    const rank = ({ root }: Project) => root.length + (this.folders.has(root) ? path.length : 0);
    const projects = [...this.projects.values()].filter(({ root }) => isWithin(root, path));
    return projects.sort((a, b) => rank(b) - rank(a));
  }

  closeDocument(path: string): void {
    for (const map of [this.documents, this.#files, this.#looseRoots]) map.delete(path);
  }

  /**
   * Opens and closes projects after a change to the folders or documents.
   *
   * @returns whether a project was closed
   */
  updateProjects(): boolean {
    for (const [path, document] of this.documents) {
      if ([...this.folders].some((folder) => isWithin(folder, path))) this.#looseRoots.delete(path);
      else if (!this.#looseRoots.has(path) && resemblesTemplate(document.getText()))
        this.#looseRoots.set(path, findProjectRoot(path));
    }
    const roots = new Set([...this.folders, ...this.#looseRoots.values()]);
    const closed = [...this.projects.values()].filter(({ root }) => !roots.has(root));
    for (const project of closed) {
      project.close();
      this.projects.delete(project.root);
    }
    for (const root of [...roots].filter((one) => !this.projects.has(one))) {
      const project = openProject(root, this.#host);
      this.projects.set(root, project);
      project.check(0);
    }
    return closed.length > 0;
  }

  #readOpenFiles(root: string): ReadonlyMap<string, OpenFile> {
    const own = [...this.documents].filter(([path]) => isWithin(root, path));
    return new Map(
      own.map(([path, document]) => {
        const last = this.#files.get(path);
        const isCurrent = last?.version === document.version && last.text === document.getText();
        const file = isCurrent ? last : readOpenFile(path, document, last);
        this.#files.set(path, file);
        return [path, file];
      }),
    );
  }
}

/** A repository in the home directory holds settings, and is no project. */
function findProjectRoot(path: string): string {
  const root = findAncestor(dirname(path), PROJECT_MARKERS, homedir());
  return root === undefined || root === homedir() ? dirname(path) : root;
}
