import { listServiceContainers } from '../../../analysis/lint/inferred-containers.ts';
import type { LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import { filterObjects, getMember } from '../../../base/common/index.ts';
import { runsStockServer } from '../../../input/images/index.ts';

/** Finds stock servers that cannot write the files that they create at start. */
export const readOnlyServerRule: LintRule = {
  id: 'ecs/read-only-server',
  code: 'VOLUME-NOT-WRITABLE',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'https://github.com/docker-library/docs/blob/master/nginx/content.md',
  check: (context) =>
    listServiceContainers(context).flatMap(
      ({ spec, path, definition, isRequired }): LintProblem | [] => {
        const isReadOnly = String(definition['ReadonlyRootFilesystem']) === 'true';
        if (!isReadOnly || !isRequired || !runsStockServer(spec)) return [];
        const temporary = filterObjects(getMember(definition['LinuxParameters'], 'Tmpfs'));
        const writable = [
          ...spec.mounts,
          ...(spec.profile?.volumes ?? []),
          ...temporary.map(({ ContainerPath }) =>
            typeof ContainerPath === 'string' ? ContainerPath : '/',
          ),
        ].map(toDirectory);
        const missing = (spec.profile?.server?.writes ?? []).filter((needed) =>
          writable.every((mount) => !toDirectory(needed).startsWith(mount)),
        );
        if (missing.length === 0) return [];
        const text = `With its default configuration, the server of ${spec.profile?.origin} writes there when it starts`;
        return {
          path: [...path, 'ReadonlyRootFilesystem'],
          key: missing,
          symptom: { names: missing },
          title: `Container ${spec.name} cannot write to ${missing.join(' and ')} on its read-only root`,
          evidence: [{ source: 'inference', atMs: null, text }],
          hint: `The server exits, so ECS replaces every task. Mount a volume at ${missing.join(' and at ')} (Volumes and MountPoints).`,
        };
      },
    ),
};

/** `/var/run` is a link to `/run`. */
function toDirectory(path: string): string {
  return path.replace(/^\/var(?=\/run\b)/, '').replace(/\/?$/, '/');
}
