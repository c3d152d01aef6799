import { UserError } from '../../base/common/index.ts';
import { existsSync, join, resolve } from '../../base/host/index.ts';
import {
  type AssemblyDocument,
  createAssemblyError,
  getKeysAt,
  getStringListAt,
  listItemPaths,
  readAssemblyDocument,
  requireStringAt,
} from './document.ts';

/** A `manifest.json` and its nested assemblies (CloudFormation rule K1). */
export interface AssemblyManifest {
  readonly document: AssemblyDocument;
  readonly folder: string;
  readonly artifacts: readonly ManifestArtifact[]; // in file order
  /** Context providers whose lookups are missing. Templates contain dummy values instead. */
  readonly missing: readonly string[];
}

/** Artifacts that deploy nothing affect only the order of others. */
export interface ManifestArtifact {
  readonly id: string;
  readonly type: string;
  readonly dependencies: readonly string[];
  /** Set for `cdk:cloud-assembly` artifacts (CloudFormation rule K2). */
  readonly nested?: AssemblyManifest;
}

/** The latest known schema version is 55, and about ten are released each year. */
const SCHEMA_REVISION_MAX = 155;

export function readManifest(folder: string, parents: readonly string[] = []): AssemblyManifest {
  const file = join(folder, 'manifest.json');
  const document = readAssemblyDocument(file);
  if (document === undefined) throw createNoManifestError(folder);
  checkVersion(document);
  checkValidationReport(folder);
  const ancestors = [...parents, resolve(folder)];
  const artifacts = getKeysAt(document, ['artifacts']).map((id) =>
    readArtifact(document, folder, id, ancestors),
  );
  return { document, folder, artifacts, missing: listMissingProviders(document) };
}

function createNoManifestError(folder: string): UserError {
  const [problem, hint] = explainMissingManifest(folder);
  return new UserError('InvalidAssembly', `${folder} ${problem}`, { hint });
}

function explainMissingManifest(folder: string): readonly [says: string, hint: string] {
  if (!existsSync(folder)) {
    return ['does not exist', 'Run `cdk synth` first. It writes to cdk.out by default.'];
  }
  if (existsSync(join(folder, 'cdk.json'))) {
    const out = join(folder, 'cdk.out');
    return [
      'is a CDK app, not a cloud assembly',
      `Run \`cdk synth\` and specify ${out}, or run \`overcast-cfn deploy --app "<command>"\` in the app directory, using the command in cdk.json.`,
    ];
  }
  return [
    'is a directory, but not a cloud assembly: manifest.json is missing',
    'Specify a template file, or the output directory of `cdk synth`, usually cdk.out.',
  ];
}

/** Accepts newer schema versions, up to a limit (CloudFormation rule K1). */
function checkVersion(document: AssemblyDocument): void {
  const version = requireStringAt(document, ['version']);
  const revision = /^(\d+)\.\d+\.\d+$/.exec(version)?.[1];
  if (revision === undefined) {
    throw createAssemblyError(
      document,
      ['version'],
      `must be a version such as 54.0.0, but is "${version}"`,
    );
  }
  if (Number(revision) <= SCHEMA_REVISION_MAX) return;
  const problem = `is ${version}, a schema version that this release of overcast-cfn does not support`;
  throw createAssemblyError(
    document,
    ['version'],
    problem,
    'Update overcast-cfn, or synthesize with an older CDK version.',
  );
}

/** Checks only that the report is well formed. */
function checkValidationReport(folder: string): void {
  const report = readAssemblyDocument(join(folder, 'validation-report.json'));
  if (report === undefined) return;
  if (!Object.hasOwn(report.body, 'pluginReports')) {
    throw createAssemblyError(report, [], 'is not a validation report: "pluginReports" is missing');
  }
  listItemPaths(report, ['pluginReports']);
}

function readArtifact(
  document: AssemblyDocument,
  folder: string,
  id: string,
  ancestors: readonly string[],
): ManifestArtifact {
  const path = ['artifacts', id];
  const type = requireStringAt(document, [...path, 'type']);
  const dependencies = getStringListAt(document, [...path, 'dependencies']);
  if (type !== 'cdk:cloud-assembly') return { id, type, dependencies };
  const namePath = [...path, 'properties', 'directoryName'];
  const nested = join(folder, requireStringAt(document, namePath));
  if (ancestors.includes(resolve(nested)))
    throw createAssemblyError(document, namePath, 'refers to an assembly that contains itself');
  return { id, type, dependencies, nested: readManifest(nested, ancestors) };
}

function listMissingProviders(document: AssemblyDocument): readonly string[] {
  return listItemPaths(document, ['missing']).map((item) =>
    requireStringAt(document, [...item, 'provider']),
  );
}
