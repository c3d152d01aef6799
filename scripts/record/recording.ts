import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  FIXTURES,
  LISTINGS,
  renameFiles,
  STORED_GITIGNORE,
} from '../../test/compatibility/state-fixtures.ts';

interface Running {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<unknown>;
}

/** A temporary project in which a release runs, and the fixture that receives its files. */
export interface Recording {
  readonly project: string;
  /** Starts a command of the release. Arguments are split at spaces. */
  start(args: string): Running;
  /** Starts a deployment of the stack `app`. */
  deploy(args: string): Running;
  /** Runs a command of the release that must succeed, and returns its output. */
  run(args: string): Promise<string>;
  /** Copies a directory of the project to the fixture. */
  save(path: string, name?: string): void;
  saveFile(name: string, content: string | Buffer): void;
  saveJson(name: string, value: unknown): void;
  /** Saves the state directory, and what the release lists for the stack `app`. */
  saveState(): Promise<void>;
  close(): void;
}

export function openRecording(bin: string, target: string): Recording {
  const project = mkdtempSync(join(tmpdir(), 'fixture-'));
  cpSync(join(FIXTURES, 'inputs'), project, { recursive: true });
  const toArgv = (args: string): string[] => [bin, ...args.split(' ')];
  const rejectMachinePath = (name: string, text: string): void =>
    assert(!text.includes(project) && !text.includes(bin), `${name} has a path of this machine`);
  const recording: Recording = {
    project,
    start(args) {
      const child = spawn(process.execPath, toArgv(args), { cwd: project });
      child.stderr.resume();
      return { child, ended: once(child, 'close') };
    },
    deploy(args) {
      const running = recording.start(`deploy --stack-name app ${args}`);
      running.child.stdout.resume();
      return running;
    },
    run: async (args) =>
      (await promisify(execFile)(process.execPath, toArgv(args), { cwd: project })).stdout,
    save(path, name = path) {
      const filter = (file: string): boolean => {
        if (file.endsWith('lock')) return false;
        if (statSync(file).isFile()) rejectMachinePath(file, readFileSync(file, 'utf8'));
        return true;
      };
      cpSync(join(project, path), join(target, name), { recursive: true, filter });
      renameFiles(join(target, name), '.gitignore', STORED_GITIGNORE);
    },
    saveFile(name, content) {
      rejectMachinePath(name, content.toString());
      mkdirSync(target, { recursive: true });
      writeFileSync(join(target, name), content);
    },
    saveJson: (name, value) => recording.saveFile(name, JSON.stringify(value)),
    async saveState() {
      recording.save('.overcast-cfn', 'state');
      const listings: { [command: string]: unknown } = {};
      for (const command of Object.keys(LISTINGS))
        listings[command] = JSON.parse(await recording.run(`${command} app --output json`)).items;
      recording.saveJson('listings.json', listings);
    },
    close: () => rmSync(project, { recursive: true }),
  };
  return recording;
}
