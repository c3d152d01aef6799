// Lists the databases and caches of a project that can run here.

import {
  getMember,
  isServerType,
  type JsonObject,
  type JsonValue,
  type ServerName,
  selectServer,
} from '../../../base/common/index.ts';
import { resolve } from '../../../base/host/index.ts';
import { isUndeleted } from '../../../runtime/world/index.ts';
import { nameResource, type SetupFacts } from './obstacle.ts';

export interface ProjectDatabase {
  readonly name: string;
  readonly engine: ServerName;
  /** The stock image. */
  readonly image: string;
  /** Whether a reference to its `name` has a value. */
  readonly hasName: boolean;
  /** Set if its stack is not deployed. */
  readonly file?: string;
}

/** Lists those of the deployed stacks first. */
export function listProjectDatabases({ world, project }: SetupFacts): readonly ProjectDatabase[] {
  const stacks = Object.values(world.engine.stacks).filter(isUndeleted);
  const deployed = stacks.flatMap((stack) =>
    Object.values(stack.model.resources).flatMap(({ logicalId, type, properties }) => {
      const server = readServer(type, stack.resources[logicalId]?.properties ?? properties);
      return server ? { name: nameResource(world, stack, logicalId), ...server } : [];
    }),
  );
  const files = stacks
    .flatMap(({ model }) => Object.values(model.resources).slice(0, 1))
    .map(({ source }) => resolve(source.file));
  const others = project.templates.flatMap(({ stackName, file, body, listResources }) =>
    (stackName && !files.includes(resolve(file)) ? listResources() : []).flatMap(
      ({ logicalId, type, properties }) => {
        const findDefault = (value: JsonValue | undefined): JsonValue | undefined =>
          getMember(getMember(body['Parameters'], String(getMember(value, 'Ref'))), 'Default');
        const server = readServer(type, properties, (value) => findDefault(value) ?? value);
        return server ? { name: `${stackName}/${logicalId}`, ...server, file } : [];
      },
    ),
  );
  return [...deployed, ...others];
}

/** Returns undefined for a member of a cluster, a replica, and an engine that does not run. */
function readServer(
  type: string,
  properties: JsonObject,
  evaluate: (value: JsonValue | undefined) => JsonValue | undefined = (value) => value,
): Pick<ProjectDatabase, 'engine' | 'image' | 'hasName'> | undefined {
  const isMember =
    type.endsWith('::DBInstance') &&
    (properties['DBClusterIdentifier'] ?? properties['SourceDBInstanceIdentifier']);
  if (!isServerType(type) || isMember) return undefined;
  const [engine, version] = ['Engine', 'EngineVersion'].map((key) =>
    evaluate(properties[key])?.toString(),
  );
  const server = selectServer(type, engine, version);
  const name = evaluate(properties['DBName'] ?? properties['DatabaseName']);
  return server && { ...server, hasName: server.engine === 'postgres' || Boolean(name) };
}
