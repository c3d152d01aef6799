import { toObject, wrapInArray } from '../../../../base/common/index.ts';
import { toCodeLocation } from './artifacts.ts';
import { lookUp } from './data.ts';
import { addResource, reject, resolveParameters, type SamNode } from './expansion.ts';
import { compact, hashSuffix, isSet, pick, toText } from './values.ts';

/** The logical ID changes with the properties, so that an update publishes a new version. */
export function expandLayerVersion(node: SamNode): void {
  const { id, properties, declaration } = node;
  const texts = pick(properties, 'LayerName Description LicenseInfo RetentionPolicy');
  const resolved = { ...compact(properties), ...toObject(resolveParameters(node, texts)) };
  const { RetentionPolicy: given } = resolved;
  const retention = lookUp({ retain: 'Retain', delete: 'Delete' }, toText(given).toLowerCase());
  if (given !== undefined && retention === undefined) {
    const message = "'RetentionPolicy' must be one of the following options: ['Retain', 'Delete'].";
    reject(node, 'RetentionPolicy', message, 'Specify Retain or Delete.');
  }
  const dependsOn = wrapInArray(declaration['DependsOn']);
  const hashed = compact({
    ...pick(declaration, 'Type Condition'),
    DependsOn: isSet(dependsOn) ? declaration['DependsOn'] : undefined,
    Properties: resolved,
  });
  const versionId = id + hashSuffix({ [id]: hashed });
  const layer = {
    LayerName: id,
    ...pick(
      properties,
      'LayerName Description LicenseInfo CompatibleArchitectures CompatibleRuntimes',
    ),
    Content: toCodeLocation(node, 'ContentUri'),
  };
  const DeletionPolicy = retention ?? declaration['DeletionPolicy'] ?? 'Retain';
  addResource(node, versionId, 'AWS::Lambda::LayerVersion', layer, {
    ...pick(declaration, 'DependsOn Metadata'),
    DeletionPolicy,
  });
  node.expansion.renamed.set(id, [versionId]);
}
