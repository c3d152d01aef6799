#!/usr/bin/env node
'use strict';

// Loads the CLI bundle with a V8 code cache, because compilation is a third of a short run. The
// built-in cache of Node.js would be the same for every command. This file is CommonJS because
// starting the ES module loader costs several milliseconds.
const fs = require('node:fs');
const { dirname, isAbsolute, join, sep } = require('node:path');
const { pathToFileURL } = require('node:url');
const { setFlagsFromString } = require('node:v8');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

const BUNDLE = join(dirname(__dirname), 'dist/cli');
const BUNDLE_URL = pathToFileURL(join(BUNDLE, 'main.js')).href;
const EXIT_UNUSABLE = 2;
const NODE_MIN = 26;
const HEADER_BYTES = 8;
const WRAPPER_START = Buffer.from('(function (exports, require, module, moduleUrl) {');
const WRAPPER_END = Buffer.from('\n})');
const argv = process.argv.slice(2);

// A cache contains only the functions that its first run called, so each command and input format
// has its own. Caches are executable code, so they are stored in the package and not in a shared
// temporary directory.
const command = (argv[0] ?? '').replace(/[^a-z]/g, '');
const readsYaml = argv.some((arg) => /\.ya?ml$/.test(arg));
const cacheDir = join(dirname(BUNDLE), 'compiled', readsYaml ? `${command}-yaml` : command);
const loaded = new Map();
const compiled = new Map();
let shared = Buffer.allocUnsafeSlow(1 << 21);

if (Number.parseInt(process.versions.node, 10) < NODE_MIN) {
  process.stderr.write(
    `overcast-cfn needs Node.js ${NODE_MIN} or later, but this is ${process.version}\n`,
  );
  process.exitCode = EXIT_UNUSABLE;
} else if (fs.existsSync(join(BUNDLE, 'main.js'))) {
  // Load these first: changing a V8 flag invalidates the code cache of Node's own modules.
  void [process.stdout, process.stderr];
  for (const id of ['node:os', 'node:tty', 'node:timers/promises']) require(id);
  // `src/base/common/regexp-fallback.ts` sets this flag later. V8 rejects a cache created with other
  // flags.
  setFlagsFromString('--enable-experimental-regexp-engine-on-excessive-backtracks');
  load('./main.js')
    .main(argv)
    .then((exitCode) => {
      process.exitCode = exitCode;
      if (exitCode !== EXIT_UNUSABLE) writeCache();
    });
} else {
  process.stderr.write('overcast-cfn is not built yet: run "npm ci" in its folder first\n');
  process.exitCode = EXIT_UNUSABLE;
}

/** The `require` function of bundle chunks. */
function load(id) {
  const cached = loaded.get(id);
  if (cached) return cached.exports;
  // The functions of `node:path` are slow before V8 optimizes them, and a run loads many chunks.
  const file = id.startsWith('./') ? BUNDLE + sep + id.slice(2) : id;
  if (!isAbsolute(file)) return require(id);
  const module = { exports: {} };
  loaded.set(id, module);
  const run = compile(file).runInThisContext();
  run(module.exports, load, module, BUNDLE_URL);
  return module.exports;
}

function compile(filename) {
  const wrapped = readShared(filename, WRAPPER_START.length, WRAPPER_END.length);
  wrapped.set(WRAPPER_START);
  wrapped.set(WRAPPER_END, wrapped.length - WRAPPER_END.length);
  // Joining strings would put a second copy of the source on the heap.
  const source = wrapped.latin1Slice();
  const checksum = crc32(wrapped);
  const name = filename.slice(filename.lastIndexOf(sep) + 1);
  const cachedData = readCache(name, checksum);
  const script = new Script(source, { filename, cachedData });
  if (!cachedData || script.cachedDataRejected) compiled.set(name, { checksum, script });
  return script;
}

/**
 * Reads a file, with room before and after it, into memory that the next call overwrites. V8 copies
 * what it needs, and new memory for each file would cost thousands of page faults.
 */
function readShared(file, before = 0, after = 0) {
  const descriptor = fs.openSync(file, 'r');
  try {
    for (let end = before; ;) {
      const count = fs.readSync(descriptor, shared, end, shared.length - after - end, null);
      if (count === 0) return shared.subarray(0, end + after);
      end += count;
      if (end + after === shared.length) shared = Buffer.concat([shared], shared.length * 2);
    }
  } finally {
    fs.closeSync(descriptor);
  }
}

/** V8 rejects a cache from another version, but does not detect corruption or changed source. */
function readCache(name, checksum) {
  try {
    const file = readShared(cacheDir + sep + name);
    const code = file.subarray(HEADER_BYTES);
    const isIntact = file.readUInt32LE() === crc32(code) && file.readUInt32LE(4) === checksum;
    return isIntact ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache() {
  if (compiled.size === 0) return;
  try {
    fs.mkdirSync(cacheDir, { recursive: true });
    fs.accessSync(cacheDir, fs.constants.W_OK);
    for (const [name, { checksum, script }] of compiled) {
      const code = script.createCachedData();
      const header = Buffer.alloc(HEADER_BYTES);
      header.writeUInt32LE(crc32(code));
      header.writeUInt32LE(checksum, 4);
      const temporary = join(cacheDir, `${name}.${process.pid}`);
      try {
        fs.writeFileSync(temporary, Buffer.concat([header, code]));
        fs.renameSync(temporary, join(cacheDir, name));
      } finally {
        fs.rmSync(temporary, { force: true }); // left behind if the disk is full
      }
    }
  } catch {
    // The cache is optional: a read-only installation compiles on every start.
  }
}
