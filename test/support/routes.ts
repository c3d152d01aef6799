import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { DeployRequest } from '../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runChangeSet } from '../../src/features/stacks/change-sets.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { runExplain } from '../../src/features/stacks/explain.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { simulate } from '../../src/testing/index.ts';
import { createTempDir } from './command.ts';
import { callCloudFormation, startTestServer } from './serve.ts';

/** `template.yml`, and optionally `update.yml`, `scenario.yml` and nested templates. */
export type RouteFiles = ReadonlyMap<string, string>;
export type RouteOptions = Pick<
  DeployRequest,
  'onFailure' | 'timing' | 'invent' | 'failOn' | 'parameterOverrides'
>;

const stackName = 'demo';

/** Returns a function for each way to deploy the files. Each gives the result of the last operation. */
export function createRoutes(t: TestContext, files: RouteFiles, options: RouteOptions = {}) {
  const folder = createTempDir(t);
  for (const [name, text] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const versions = ['template.yml', 'update.yml'].filter((name) => files.has(name));
  const scenario = files.has('scenario.yml') ? { scenario: join(folder, 'scenario.yml') } : {};
  const capabilities = ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'];
  const common = {
    ...options,
    ...scenario,
    stackName,
    capabilities,
    runtime: 'simulation',
  } as const;
  const { invent, failOn, parameterOverrides: parameters = {} } = options;
  const runAll = async (run: (name: string) => Promise<{ result: ResultDocument }>) => {
    const results = [];
    for (const name of versions) results.push((await run(name)).result);
    return results.at(-1) as ResultDocument;
  };
  return {
    deploy(workspace = createWorkspace()) {
      return runAll((name) => runDeploy(workspace, { ...common, target: join(folder, name) }));
    },
    changeSet(workspace = createWorkspace()) {
      return runAll(async (name) => {
        const request = { ...common, target: join(folder, name), changeSet: 'next' };
        await runDeploy(workspace, { ...request, execute: false });
        return runChangeSet(workspace, { changeSet: 'next', stackName, ...(failOn && { failOn }) });
      });
    },
    simulate() {
      const [target = '', base] = versions.map((name) => join(folder, name)).toReversed();
      const given = { ...(base && { base }), ...(invent && { invent }), ...(failOn && { failOn }) };
      return simulate(target, { ...scenario, ...given, stackName, parameters });
    },
    async serve() {
      let onEnd = () => {};
      const server = await startTestServer(t, {
        ...scenario,
        speed: 100_000,
        onOutcome: () => onEnd(),
      });
      const fields = [
        ...capabilities.map((name, index) => [`Capabilities.member.${index + 1}`, name]),
        ...Object.entries(parameters).flatMap(([name, value], index) => [
          [`Parameters.member.${index + 1}.ParameterKey`, name],
          [`Parameters.member.${index + 1}.ParameterValue`, value],
        ]),
        ['DisableRollback', String(options.onFailure === 'DO_NOTHING')],
      ];
      return runAll(async (name) => {
        const ended = new Promise<void>((resolve) => {
          onEnd = resolve;
        });
        await callCloudFormation(
          server.url,
          name === 'update.yml' ? 'UpdateStack' : 'CreateStack',
          {
            ...Object.fromEntries(fields),
            StackName: stackName,
            TemplateBody: files.get(name) ?? '',
          },
        );
        await ended;
        return runExplain(server.workspace, { stack: stackName });
      });
    },
  };
}

/** The verdict, and the severity, code, resource, location and fixes of each finding. */
export function summarizeRoute({ verdict, diagnosis }: ResultDocument) {
  return {
    verdict,
    findings: diagnosis.map(({ severity, code, logicalId, where, fix, cdkFix }) => ({
      finding: `${severity} ${code} ${logicalId}`,
      path: where?.path,
      fix: fix && { summary: fix.summary, patch: fix.patch, parameters: fix.parameters },
      cdkFix,
    })),
  };
}
