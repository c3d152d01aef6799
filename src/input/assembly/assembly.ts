import { type Path, UserError } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { parseAssetManifest, type StackAssets } from './assets.ts';
import { DUMMY_VALUES } from './context-lookups.ts';
import {
  type AssemblyDocument,
  createAssemblyError,
  getStringAt,
  getStringMapAt,
  readAssemblyDocument,
  requireStringAt,
} from './document.ts';
import { readLegacyMetadata } from './legacy-assets.ts';
import { type AssemblyManifest, readManifest } from './manifest.ts';
import type { Assembly, StackArtifact } from './model.ts';
import { type ManifestStack, sortAssemblyStacks } from './order.ts';

/**
 * Reads a CDK cloud assembly, including nested assemblies and asset manifests.
 *
 * @param folder - the prefix of all returned paths
 * @throws UserError `InvalidAssembly`
 */
export function openAssembly(folder: string): Assembly {
  const root = readManifest(folder);
  const notes: string[] = [];
  const stacks = sortAssemblyStacks(root).map((stack) => readStackArtifact(stack, notes));
  if (stacks.length === 0) throw createNoStacksError(root.document);
  const missing = [...new Set(listMissingContext(root))];
  if (missing.length > 0) notes.push(formatMissingContext(missing));
  return {
    stacks,
    dummies: missing.length > 0 ? DUMMY_VALUES : [],
    missingLookups: missing,
    notes,
  };
}

/** An assembly that is well formed, but has nothing to deploy. */
export class NoStacksError extends UserError {}

function createNoStacksError(document: AssemblyDocument): UserError {
  const error = createAssemblyError(
    document,
    [],
    'contains no stacks',
    'Add a stack to the app and run `cdk synth`.',
  );
  return new NoStacksError(error.code, error.message, error);
}

/**
 * Context is missing if synthesis had no credentials or was not rerun after the lookups
 * (CloudFormation rule K5).
 */
function formatMissingContext(missing: readonly string[]): string {
  return `The cloud assembly contains dummy values for missing context lookups (${missing.join(', ')}). Run \`cdk synth\` with AWS credentials to resolve them.`;
}

function listMissingContext({ missing, artifacts }: AssemblyManifest): readonly string[] {
  return [
    ...missing,
    ...artifacts.flatMap(({ nested }) => (nested ? listMissingContext(nested) : [])),
  ];
}

function readStackArtifact(
  { id, manifest, dependencies }: ManifestStack,
  notes: string[],
): StackArtifact {
  const { document, folder } = manifest;
  const artifact = ['artifacts', id];
  const properties = [...artifact, 'properties'];
  const assets = readAssetManifests(id, manifest, notes);
  const metadataFile = getStringAt(document, [...artifact, 'additionalMetadataFile']);
  const executionRole = getStringAt(document, [...properties, 'cloudFormationExecutionRoleArn']);
  // The metadata file is large, and only the legacy synthesizer stores assets in it.
  const metadata =
    assets.length === 0 && metadataFile !== undefined
      ? readAssemblyDocument(join(folder, metadataFile))
      : undefined;
  const legacy =
    metadata === undefined
      ? readLegacyMetadata(document, [...artifact, 'metadata'], folder)
      : readLegacyMetadata(metadata, [], folder);
  return {
    id,
    stackName: getStringAt(document, [...properties, 'stackName']) ?? id,
    displayName: getStringAt(document, [...artifact, 'displayName']) ?? id,
    templateFile: resolveTemplateFile(document, properties, folder),
    ...(metadataFile !== undefined && { metadataFile: join(folder, metadataFile) }),
    parameters: getStringMapAt(document, [...properties, 'parameters']),
    assetParameters: legacy.assetParameters,
    tags: { ...legacy.tags, ...getStringMapAt(document, [...properties, 'tags']) },
    ...parseEnvironment(document, [...artifact, 'environment']),
    ...(executionRole !== undefined && { executionRole }),
    dependencies,
    files: Object.assign({}, legacy.files, ...assets.map(({ files }) => files)),
    images: Object.assign({}, legacy.images, ...assets.map(({ images }) => images)),
  };
}

function resolveTemplateFile(document: AssemblyDocument, properties: Path, folder: string): string {
  const path = [...properties, 'templateFile'];
  const file = join(folder, requireStringAt(document, path));
  if (existsSync(file)) return file;
  throw createAssemblyError(document, path, `refers to ${file}, which does not exist`);
}

/** Parses `aws://<account>/<region>`. Either part can be unknown (CloudFormation rule K5). */
function parseEnvironment(
  document: AssemblyDocument,
  path: Path,
): { readonly account?: string; readonly region?: string } {
  const text = getStringAt(document, path);
  if (text === undefined) return {};
  const [, account, region] = /^aws:\/\/([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (account === undefined || region === undefined) {
    throw createAssemblyError(
      document,
      path,
      `must have the format aws://111122223333/eu-west-1, but is "${text}"`,
    );
  }
  return {
    ...(account !== 'unknown-account' && { account }),
    ...(region !== 'unknown-region' && { region }),
  };
}

/**
 * A stack depends on its asset manifest (CloudFormation rule K4). Early CDK versions wrote
 * `<id>.assets` without declaring the dependency.
 */
function readAssetManifests(
  id: string,
  { document, folder, artifacts }: AssemblyManifest,
  notes: string[],
) {
  const dependencies = artifacts.find((artifact) => artifact.id === id)?.dependencies ?? [];
  const ids = new Set([...dependencies, `${id}.assets`]);
  const found = artifacts.filter(
    (other) => ids.has(other.id) && other.type === 'cdk:asset-manifest',
  );
  return found.flatMap((artifact): readonly StackAssets[] => {
    const name = requireStringAt(document, ['artifacts', artifact.id, 'properties', 'file']);
    const file = join(folder, name);
    const assets = readAssemblyDocument(file);
    if (assets !== undefined) return [parseAssetManifest(assets, folder)];
    notes.push(`${file} does not exist, so the file and image assets of ${id} are unknown`);
    return [];
  });
}
