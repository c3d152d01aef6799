import { replaceDynamicReferences } from '../intrinsics/dynamic-references.ts';
import type { StackModel } from '../model.ts';

export interface SsmRead {
  readonly name: string;
  /** The name, with the version if the reference has one. */
  readonly text: string;
  /** Undefined if a parameter of the template reads it. */
  readonly logicalId: string | undefined;
  /** False for a dynamic reference that is still in the model. */
  readonly isResolved: boolean;
}

/** Lists the SSM parameters whose plain values CloudFormation reads for a stack. */
export function listSsmReads({ parameters, resources, origins }: StackModel): readonly SsmRead[] {
  const resolved = [
    ...Object.values(parameters)
      .filter(({ type }) => type.startsWith('AWS::SSM::Parameter::Value'))
      .map(({ shown }) => ({ name: shown, logicalId: undefined })),
    ...(origins?.reads ?? [])
      .filter(({ input }) => input.startsWith('ssm '))
      .map(({ input, path }) => ({ name: input.slice('ssm '.length), logicalId: String(path[1]) })),
  ];
  const reads: SsmRead[] = resolved.map((one) => ({ ...one, text: one.name, isResolved: true }));
  for (const { logicalId, properties } of Object.values(resources))
    replaceDynamicReferences(properties, (reference) => {
      if (reference.service !== 'ssm') return undefined;
      const { name, version } = reference;
      reads.push({
        name,
        text: version ? `${name}:${version}` : name,
        logicalId,
        isResolved: false,
      });
      return undefined;
    });
  return reads;
}
