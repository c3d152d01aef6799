// Compares the architecture of each task with that of the build which the project states for its image.

import { posix } from 'node:path';
import { getAtPath, listContainerDefinitions } from '../../../base/common/index.ts';
import { join, relative } from '../../../base/host/index.ts';
import { expandTarget } from '../../../deploy/targets/expand-target.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { FindingSource } from '../../../features/check/inspect/source.ts';
import {
  findImagePusher,
  listPushedBuilds,
  type ProjectFiles,
  selectImageBuilds,
} from '../../../input/discovery/index.ts';
import { isDockerfile } from '../../../input/discovery/own-images.ts';
import { findContainerKey } from '../../../input/images/index.ts';
import { toUnknownText, viewStack, walkStack } from '../../../input/language/index.ts';
import { type FindingResult, toFindingResult } from '../../../output/result/index.ts';

const ARCHITECTURES: { readonly [name: string]: string } = { ARM64: 'arm64', X86_64: 'amd64' };

interface Mismatch {
  readonly finding: FindingResult;
  /** The same in both versions, even if the change renames the task definition. */
  readonly key: string;
}

/** It applies also with Docker, because the check builds each image for its task. */
export const reportStatedPlatforms: FindingSource = ({ all, base, loaded }) =>
  all.flatMap(({ parts, getBaseStacks }) =>
    parts.flatMap((subject) => {
      const { group, result } = subject;
      const own = (group?.stacks ?? []).filter(({ stackName }) =>
        result.stacks.some((one) => one.stackName === stackName),
      );
      const found = own.flatMap((stack) => listMismatches(stack, loaded.files));
      if (found.length === 0 || group === undefined) return [];
      const old = base
        ? (getBaseStacks?.(group) ?? []).flatMap((stack) => listMismatches(stack, base.files))
        : [];
      const inBase = found.flatMap(({ key, finding }) =>
        old.some((one) => one.key === key) ? finding : [],
      );
      return { subject, findings: found.map(({ finding }) => finding), inBase };
    }),
  );

function listMismatches(stack: StackTarget, files: ProjectFiles): readonly Mismatch[] {
  const { projectBuilds: builds, profiles, parameters, stackName } = stack;
  if (builds === undefined || stack.fromAssembly) return [];
  const root = viewStack(expandTarget(stack), ({ template, parent, getPassed }) => ({
    resolve: (name, { evaluate }) => {
      const given = parent ? getPassed(name)?.text : parameters[name];
      const value = given ?? getAtPath(template.body, ['Parameters', name, 'Default']);
      return value === undefined ? toUnknownText() : evaluate(value);
    },
  }));
  return walkStack(root).flatMap((view) =>
    view.listResources().flatMap(({ logicalId, type, properties }) => {
      if (type !== 'AWS::ECS::TaskDefinition') return [];
      const stated = getAtPath(properties, ['RuntimePlatform', 'CpuArchitecture']);
      const isFargate = JSON.stringify(properties['RequiresCompatibilities']) === '["FARGATE"]';
      const usual = isFargate && properties['RuntimePlatform'] === undefined ? 'X86_64' : '';
      const wanted = ARCHITECTURES[stated === undefined ? usual : view.evaluate(stated).text];
      return listContainerDefinitions({ properties }).flatMap(({ Name, Image }, index) => {
        const name = view.evaluate(Name).text;
        const image = view.evaluate(Image).text;
        const key = findContainerKey(profiles, name, image) ?? '';
        const [build, profile] = [builds[key], profiles?.[key]];
        // A Dockerfile that names its platform decides by itself.
        if (!wanted || !build || profile?.platforms) return [];
        const dockerfile = relative(files.directory, join(build.directory, build.dockerFile));
        const pushed = selectImageBuilds(listPushedBuilds(files, build), image);
        const [first] = pushed;
        if (!first || pushed.some(({ architectures = [wanted] }) => architectures.includes(wanted)))
          return [];
        const path = [
          ...['Resources', logicalId, 'Properties'],
          ...(stated ? ['RuntimePlatform', 'CpuArchitecture'] : ['ContainerDefinitions', index]),
        ];
        // A push whose name is in a variable confirms the only Dockerfile of the project.
        const isGuess =
          profile?.match === 'guessed' &&
          !(
            files.paths.filter((one) => isDockerfile(posix.basename(one))).length === 1 &&
            findImagePusher(files, image)
          );
        const finding = toFindingResult({
          code: 'WRONG-PLATFORM',
          severity: 'warning',
          stackName,
          logicalId,
          title: `Container ${name} runs on ${wanted}, but ${first.file} builds its image for ${first.architectures?.join(' and ')}`,
          where: { ...view.written.locate(path), path },
          evidence: [],
          hint: `The container would exit with "exec format error". Build ${dockerfile} with --platform linux/${wanted}, or change CpuArchitecture.`,
          harm: 'image',
          ...(isGuess && { excuse: `${dockerfile} is only a guess` }),
        });
        return { finding, key: [stackName, name, wanted, first.file, first.architectures].join() };
      });
    }),
  );
}
