// The cached lookups of a CDK app show to which accounts and Regions it is deployed.

import { posix } from 'node:path';
import { type Environment, parseObject } from '../../base/common/index.ts';
import { type Project, type ProjectFiles, readAppSource } from '../../input/discovery/index.ts';
import type { CheckRequest } from '../requests/index.ts';
import { chooseEnvironment, listCachedEnvironments } from '../targets/cdk/environment.ts';

/** In a project without other environments, each place with a cached VPC is one. */
export function addCachedPlaces(
  project: Project,
  files: ProjectFiles,
  request: CheckRequest,
): Project {
  if (project.deployments.length > 0 || (project.account ?? project.region)) return project;
  const found = project.apps.flatMap((app) => {
    const file = posix.join(app.directory, 'cdk.context.json');
    const cache = parseObject(files.read(file) ?? '') ?? {};
    const vpcs = Object.entries(cache).filter(([key]) => key.startsWith('vpc-provider:'));
    if (vpcs.length === 0 || !readAppSource(files, app.directory).includes('CDK_DEFAULT_'))
      return [];
    const variables = { ...app.commands?.[0]?.variables, ...app.variables, ...process.env };
    const { environment } = chooseEnvironment(request, variables, Object.fromEntries(vpcs));
    return listCachedEnvironments(Object.fromEntries(vpcs)).map((place) => {
      const name = toName(place);
      return { app, file, place, name, isDefault: name === toName(environment) };
    });
  });
  const requested = found.find(({ name }) => name === request.environment);
  if (!requested && found.every(({ isDefault }) => isDefault)) return project;
  const selectedBy = (request.account && '--account') ?? (request.region && '--region');
  const name = (
    (!selectedBy && requested) ||
    found.find((one) => one.isDefault && !request.environment)
  )?.name;
  const apps = project.apps.map((app) => {
    const place = found.find((one) => one.app === app && one.name === name)?.place;
    const origin = name !== request.environment && { isPlaceChosen: true as const };
    return place ? { ...app, ...origin, account: place.accountId, region: place.region } : app;
  });
  const deployments = [...new Map(found.map((one) => [one.name, one.file]))].map(
    ([environment, file]) => ({ environment, statedIn: { file } }),
  );
  return {
    ...project,
    apps,
    deployments,
    selectedBy,
    environment: name ?? project.environment,
    isStage: true,
  };
}

function toName({ accountId, region }: Environment): string {
  return `${accountId}-${region}`;
}
