// Warns if the CDK copies the state directory, with the key of the local CA, into an image asset.

import { sep } from 'node:path';
import type { Finding } from '../../base/findings/index.ts';
import { existsSync, join, resolve } from '../../base/host/index.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import { toDisplayPath } from '../targets/display-path.ts';
import type { StackTarget } from '../targets/targets.ts';

/** The copy is the evidence, because the app can exclude files in its code. */
export function listStateWarnings({ tx }: DeployContext, target: StackTarget): readonly Finding[] {
  const steps = resolve(tx.workspace.stateDir).split(sep);
  const findings = Object.values(target.imageAssets ?? {}).flatMap(({ directory, dockerFile }) =>
    steps.flatMap((_, index): Finding | [] => {
      const [source, path] = [steps.slice(0, index).join(sep), steps.slice(index).join('/')];
      const isCopied =
        directory !== undefined &&
        index > 1 &&
        resolve(directory) !== source &&
        existsSync(join(source, dockerFile)) &&
        existsSync(join(directory, path));
      if (!isCopied) return [];
      return {
        code: 'STATE-IN-ASSET',
        severity: 'warning',
        stackName: target.stackName,
        logicalId: null,
        key: path,
        title: `An image asset contains ${path}, so each deployment replaces its tasks`,
        where: null,
        evidence: [],
        hint: `The directory can have the key of the local certificate authority, which "cdk deploy" could put in the image. Add this line to ${toDisplayPath(join(source, '.dockerignore'))}: ${path}`,
      };
    }),
  );
  return findings.slice(0, 1);
}
