import type { JsonObject, Path, SourceSpan } from '../../base/common/index.ts';
import { UNKNOWN } from '../../input/images/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import type { ServiceId } from '../requests/index.ts';

/** A task definition file that a pipeline deploys to a service, outside any stack operation. */
export interface PipelineDefinition {
  readonly service: Omit<ServiceId, 'stackName'>;
  /** The path to show in messages. */
  readonly file: string;
  readonly text: string;
  /** A RegisterTaskDefinition request. Its texts can contain `UNKNOWN`, except for the images. */
  readonly request: JsonObject;
  /** The image of each container, with its placeholders as they are written. */
  readonly images: readonly string[];
  /** The logical ID of the service's own task definition, if its template has that. */
  readonly replaces?: string | undefined;
  /** The container and port to which CodeDeploy routes traffic. */
  readonly listener?:
    | { readonly containerName: string; readonly containerPort: number }
    | undefined;
  /** Why the pipeline stops before it calls ECS. */
  readonly fault?:
    | ({ readonly message: string; readonly hint: string } & (
        | { readonly path: Path }
        | Pick<SourceSpan, 'line' | 'column'>
      ))
    | undefined;
}

/** @param target - The root stack of the service */
export function findPipelineDefinition(
  target: { readonly pipelineDefinitions?: readonly PipelineDefinition[] } | undefined,
  { nestedPath, logicalId }: PipelineDefinition['service'],
): PipelineDefinition | undefined {
  return target?.pipelineDefinitions?.find(
    ({ service }) => service.logicalId === logicalId && `${service.nestedPath}` === `${nestedPath}`,
  );
}

/** Finds a path of the request in the file. A line that can hold a secret is not shown. */
export function locateInDefinition({ text, file }: PipelineDefinition, path: Path): SourceSpan {
  const span = parseTemplate(text, file).locate(path);
  const { line, column, lineText } = span;
  const isHidden = /\bvalue["']?\s*:/.test(lineText) || lineText.includes(UNKNOWN);
  return isHidden ? { file, line, column, lineText: '****' } : span;
}
