// Records what a CDK app looks for and does not find, and lets empty assets stand in for missing ones.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, sep } from 'node:path';
import { parseObject } from '../../../base/common/index.ts';
import { existsSync, readFileSync, realpathSync, resolve } from '../../../base/host/index.ts';
import { listProjectDirectories } from './toolchain.ts';

const KINDS = ['variable', 'context', 'asset', 'image', 'path'] as const;

/** Something that an app looked for in vain. */
export interface Miss {
  /** An `asset` or `image` got a stand-in. A `path` is one that the app's own code tested. */
  readonly kind: (typeof KINDS)[number];
  readonly name: string;
  /** Whether the project's code asked, and not a library. */
  readonly isOwn: boolean;
}

export interface ObserverOptions {
  /** A temporary directory, which the caller removes. */
  readonly directory: string;
  /** The absolute paths that get a stand-in. */
  readonly paths: readonly string[];
  /** The kinds of asset that get a stand-in as soon as the CDK misses them. */
  readonly kinds: readonly ('asset' | 'image')[];
}

/**
 * Node.js loads this before the app, and before the jsii kernel of an app in another language. A
 * prototype of `process.env` sees only the reads of unset variables, and changes no result.
 */
const NODE_SOURCE = String.raw`'use strict';
const fs = require('node:fs');
const Module = require('node:module');
const path = require('node:path');
const { appendFileSync, existsSync, mkdirSync, writeFileSync } = fs;
const { root, log, paths, kinds } = require('./settings.json');
const seen = new Set();
const standIns = new Map();
let isBusy = false;

function findCaller(callee) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const trace = {};
  Object.assign(Error, { prepareStackTrace: (_, frames) => frames, stackTraceLimit: 3 });
  Error.captureStackTrace(trace, callee);
  // The CDK wraps functions to measure them.
  const files = Array.isArray(trace.stack) ? trace.stack.map((frame) => frame.getFileName() ?? '') : [];
  const file = files.find((one) => !/[\\/]perf\.js$/.test(one)) ?? '';
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return file.startsWith('file:') ? require('node:url').fileURLToPath(file) : file;
}

function isOwnFile(file) {
  return file.startsWith(root) && !/node_modules|[\\/]\.(yarn|pnp|cache)/.test(file.slice(root.length));
}

function record(kind, name, isOwn) {
  const line = JSON.stringify({ kind, name, isOwn }) + '\n';
  // A process that the app left behind can outlive the directory.
  if (isBusy || seen.has(line) || !existsSync(log)) return;
  seen.add(line);
  isBusy = true;
  appendFileSync(log, line);
  isBusy = false;
}

function watch(operation) {
  return function trap(target, name, receiver) {
    if (typeof name === 'string' && !(name in target))
      record('variable', name, isOwnFile(findCaller(trap)));
    return Reflect[operation](target, name, receiver);
  };
}
const traps = { get: watch('get'), has: watch('has') };
Object.setPrototypeOf(process.env, new Proxy(Object.getPrototypeOf(process.env), traps));

function watchContext(prototype, method) {
  const read = prototype[method];
  if (typeof read !== 'function' || read.name === 'readContext') return;
  prototype[method] = function readContext(key) {
    let value;
    try {
      return (value = read.call(this, key));
    } finally {
      if (value === undefined && typeof key === 'string' && !/^(@|aws[:-])/.test(key)) {
        const file = findCaller(readContext);
        const isKernel = /[\\/]program\.js$/.test(file);
        if (file !== __filename && !/construct\.js$/.test(file))
          record('context', key, isKernel || isOwnFile(file));
      }
    }
  };
}
const load = Module.prototype.load;
Module.prototype.load = function (file) {
  const result = load.call(this, file);
  const prototype = /[\\/]construct\.js$/.test(file) && this.exports?.Node?.prototype;
  if (prototype) for (const method of ['tryGetContext', 'getContext']) watchContext(prototype, method);
  return result;
};

function addStandIn(missing, kind) {
  const standIn = path.join(__dirname, 'assets', String(standIns.size), path.basename(missing));
  const isFile = /\.(zip|jar|war|tar|t?gz|[cm]?[jt]s|json|ya?ml|env|html)$|Dockerfile[^\\/]*$/.test(missing);
  mkdirSync(isFile ? path.dirname(standIn) : standIn, { recursive: true });
  writeFileSync(isFile ? standIn : path.join(standIn, 'index.html'), '');
  standIns.set(missing, standIn);
  if (kind) record(kind, missing, true);
}

function redirect(file) {
  if (standIns.size === 0 || typeof file !== 'string') return file;
  const absolute = path.resolve(file);
  const missing = [...standIns.keys()].findLast((one) => (absolute + path.sep).startsWith(one + path.sep));
  return missing === undefined ? file : standIns.get(missing) + absolute.slice(missing.length);
}

for (const missing of paths) addStandIn(missing);
// Only functions that read are redirected.
for (const name of ['accessSync', 'copyFileSync', 'lstatSync', 'openSync', 'opendirSync', 'readFileSync', 'readdirSync', 'realpathSync', 'statSync']) {
  const read = fs[name];
  fs[name] = Object.assign((file, ...rest) => read(redirect(file), ...rest), read);
}
fs.existsSync = function exists(file) {
  if (existsSync(redirect(file))) return true;
  if (typeof file !== 'string') return false;
  const caller = findCaller(exists);
  const [, source] = /[\\/](asset-staging|image-asset|tarball-asset)\.js$/.exec(caller) ?? [];
  const kind = source === 'asset-staging' ? 'asset' : 'image';
  // The CDK also tests whether it has already copied an asset into the assembly.
  const isSource = !/\.dockerignore$|[\\/]asset\.[0-9a-f]{64}[^\\/]*$/.test(file);
  if (source && kinds.includes(kind) && isSource) {
    addStandIn(path.resolve(file), kind);
    return true;
  }
  if (isOwnFile(caller)) record('path', path.resolve(file), true);
  return false;
};
`;

/** Python imports `sitecustomize` at startup. This one then runs the one that it hides. */
const PYTHON_SOURCE = String.raw`import importlib.machinery, importlib.util, json, os, sys

here = os.path.dirname(__file__)
with open(os.path.join(here, "settings.json"), encoding="utf-8") as file:
    settings = json.load(file)
read = type(os.environ).__getitem__


def read_variable(self, name):
    try:
        return read(self, name)
    except KeyError:
        frame = sys._getframe(1)
        while frame.f_back and frame.f_globals.get("__name__") in ("os", "collections.abc", "_collections_abc"):
            frame = frame.f_back
        caller = frame.f_code.co_filename
        is_own = os.path.realpath(caller).startswith(settings["root"]) and "site-packages" not in caller and caller[0] != "<"
        if isinstance(name, str) and os.path.exists(settings["log"]):
            with open(settings["log"], "a", encoding="utf-8") as log:
                log.write(json.dumps({"kind": "variable", "name": name, "isOwn": is_own}) + "\n")
        raise


type(os.environ).__getitem__ = read_variable
hidden = importlib.machinery.PathFinder.find_spec("sitecustomize", [one for one in sys.path if one != here])
if hidden:
    hidden.loader.exec_module(importlib.util.module_from_spec(hidden))
`;

const LOG = 'misses.jsonl';

/** Starts a new record, and returns the variables that load the observer. */
export function installObserver(
  { directory, paths, kinds }: ObserverOptions,
  appDirectory: string,
  { NODE_OPTIONS = '', PYTHONPATH }: NodeJS.ProcessEnv,
): { readonly [name: string]: string } {
  const folder = resolve(directory);
  const directories = listProjectDirectories(realpathSync(appDirectory));
  // The root of the repository. Without one, any parent can hold code of the project.
  const root = directories.findLast((path) => dirname(path) !== path) ?? appDirectory;
  const settings = { root: root + sep, log: join(folder, LOG), paths, kinds };
  const files = {
    'observer.cjs': NODE_SOURCE,
    'sitecustomize.py': PYTHON_SOURCE,
    'settings.json': JSON.stringify(settings),
    [LOG]: '',
  };
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return {
    NODE_OPTIONS:
      `${NODE_OPTIONS} --require ${JSON.stringify(join(folder, 'observer.cjs'))}`.trim(),
    PYTHONPATH: [folder, PYTHONPATH].filter(Boolean).join(delimiter),
    PYTHONDONTWRITEBYTECODE: '1',
  };
}

/** Lists what the last run missed, in the order of the first reads. */
export function readMisses(directory: string): readonly Miss[] {
  const file = join(directory, LOG);
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return [...new Set(lines)].flatMap((line) => {
    const { kind, name, isOwn } = parseObject(line) ?? {};
    const known = KINDS.find((one) => one === kind);
    return known && typeof name === 'string' ? { kind: known, name, isOwn: isOwn === true } : [];
  });
}
