// Generates the notices for the third-party code and data in the package. See
// docs/contributing/release.md.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, posix } from 'node:path';

const PACKAGE_DIRECTORY = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
const LICENSE_FILE = /^(licen[cs]e|copying)\b(?!.*\.([cm]?[jt]s|json|map)$)/i;
const NOTICE_FILE = /^(notice|third.?party.?(notices?|licen[cs]es?))(\.md|\.txt)?$/i;
const COMMENT = /^[ \t]*\/\*[\s\S]*?\*\/|(^[ \t]*\/\/.*\r?\n)+/gm;
const GRANT = /Permission is hereby granted|Permission to use, copy|Redistribution and use in/;
const RULE = '='.repeat(80);

/** The licenses of packages that are published without one, for the license that they declare. */
const SUPPLIED_LICENSES = [
  {
    // These packages are built from the same repository as `@aws-sdk/core`.
    name: /^@aws-sdk\//,
    license: 'Apache-2.0',
    file: 'node_modules/@aws-sdk/core/LICENSE',
  },
  { name: /^split-ca$/, license: 'ISC', file: 'scripts/build/split-ca-license.txt' },
];

/** The licenses of code that a package includes without them. */
const INCLUDED_LICENSES = {
  '@modelcontextprotocol/server': ['scripts/build/content-type-license.txt'],
};

/** The sources of `dist/schema-pack`. None of their code is included. */
const SCHEMA_LICENSES = {
  '@aws-cdk/aws-service-spec': ['LICENSE'],
  '@aws/cloudformation-validate': ['LICENSE', 'NOTICE'],
};

/** Saves the third-party files in a bundle, so that they are known when it is not rebuilt. */
export function saveBundledFiles(file, metafile) {
  const paths = Object.keys(metafile.inputs)
    .map((path) => path.replace(/\?\w+$/, '')) // A suffix marks a second copy of a file.
    .filter((path) => PACKAGE_DIRECTORY.test(path));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(paths));
}

/** Writes the notices for the lists that `saveBundledFiles` saved, and for the data. */
export function writeNotices(file, lists) {
  const schemas = Object.entries(SCHEMA_LICENSES).map(([name, files]) => ({
    title: `${formatTitle(readJson(`node_modules/${name}/package.json`))}, for the resource schemas`,
    texts: files.map((license) => readText(`node_modules/${name}/${license}`)),
  }));
  const sections = [
    'overcast-cfn includes the following third-party code and data. This file is generated.',
    formatNotices([...readNotices(lists.flatMap(readJson)), ...schemas]),
    `${RULE}\n${readText('data/NOTICE.txt')}`,
  ];
  writeFileSync(file, `${sections.join('\n\n')}\n`);
}

/** Reads the legal texts of each package with a file in `paths`. Throws if one has no license. */
export function readNotices(paths) {
  const pathsByPackage = new Map();
  for (const path of [...new Set(paths)].sort()) {
    const [directory] = PACKAGE_DIRECTORY.exec(path);
    pathsByPackage.set(directory, [...(pathsByPackage.get(directory) ?? []), path]);
  }
  return [...pathsByPackage].map(([directory, files]) => readNotice(directory, files));
}

function readNotice(directory, files) {
  const manifest = readJson(`${directory}/package.json`);
  const subdirectories = new Set(files.flatMap((file) => listParents(file, directory)));
  const texts = [
    ...readLicenses(directory, manifest),
    ...readMatching(directory, NOTICE_FILE),
    ...(INCLUDED_LICENSES[manifest.name] ?? []).map(readText),
    // Code that a package took from another project has its license beside it or in a comment.
    ...[...subdirectories].flatMap((path) => readMatching(path, LICENSE_FILE)),
    ...files
      .flatMap((file) => readText(file).match(COMMENT) ?? [])
      .filter((text) => GRANT.test(text)),
  ];
  return { title: formatTitle(manifest), texts: [...new Set(texts.map((text) => text.trim()))] };
}

function readLicenses(directory, manifest) {
  const texts = readMatching(directory, LICENSE_FILE);
  if (texts.length > 0) return texts;
  const supplied = SUPPLIED_LICENSES.find(
    ({ name, license }) => name.test(manifest.name) && license === manifest.license,
  );
  if (supplied) return [readText(supplied.file)];
  throw new Error(
    `The bundled package ${formatTitle(manifest)} has no license text in ${directory}. ` +
      'Remove it from the bundle, or add its license to SUPPLIED_LICENSES in scripts/build/licenses.mjs.',
  );
}

/** Lists the directories of a file that are below `root`. */
function listParents(path, root) {
  const parent = posix.dirname(path);
  return parent === root ? [] : [parent, ...listParents(parent, root)];
}

/** Lists packages with identical texts together. */
export function formatNotices(notices) {
  const titlesByText = new Map();
  for (const { title, texts } of notices) {
    const text = texts.join(`\n\n${'-'.repeat(80)}\n\n`);
    titlesByText.set(text, new Set(titlesByText.get(text)).add(title));
  }
  return [...titlesByText]
    .map(([text, titles]) => [RULE, ...titles, '', text].join('\n'))
    .join('\n\n');
}

function formatTitle({ name, version, license }) {
  return `${name} ${version}${typeof license === 'string' ? ` (${license})` : ''}`;
}

function readMatching(directory, pattern) {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && pattern.test(entry.name))
    .map(({ name }) => readText(`${directory}/${name}`))
    .filter((text) => text !== '');
}

function readText(file) {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim();
}

function readJson(file) {
  return JSON.parse(readFileSync(file, 'utf8'));
}
