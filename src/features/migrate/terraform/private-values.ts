/** Moves the values that must not be committed from a Terraform file to a variable file. */
import { formatHcl, labeled, reference } from './hcl.ts';
import {
  type AttributeSpan,
  alignAttributes,
  isLiteral,
  listAttributes,
  listResources,
  maskHcl,
  splitLines,
  TEXT,
} from './syntax.ts';

/** Terraform loads a file with this suffix without an option. */
export const VALUES_SUFFIX = '.private.auto.tfvars';

/** The free text in which credentials are commonly kept, as `type.block.attribute`. */
const PRIVATE = [
  /\.(runtime_environment_variables|start_command)$/,
  /^aws_ecs_\w+\..*\.(environment|command|entryPoint|dockerLabels|options|driver_opts)$/,
  /^aws_lambda_function\.environment\.variables$/,
  /^aws_sfn_state_machine\.\.definition$/,
  /^aws_cloudwatch_event_target\..*\.(input|input_template|(header|query_string)_parameters)$/,
  /^aws_cloudfront_function\.\.code$/,
  /\.(custom_header|insert_header|query_string|http_header)\.values?$/,
  /^aws_sns_topic_subscription\.\.endpoint$/,
  /^aws_wafv2_web_acl\..*\.(search_string|regex_string|rule_json)$/,
  /^aws_ssm_parameter\.\.(insecure_)?value$/,
  /^aws_\w+\.\w*\.((master_)?password|client_secret|private_key|secret_string)$/,
];

const VALUES_COMMENT = '# Do not commit this file. Give it to everyone who plans this root.\n';

interface Options {
  /** Distinguishes the variables from those of another file that has the same resource. */
  readonly prefix?: string;
  /** An environment variable of App Runner that stays in the configuration. */
  readonly publicVariable?: string | undefined;
  /** The variable file that an earlier call returned for this file. */
  readonly previous?: string | undefined;
}

export interface SeparatedFile {
  /** The new content of each file by name, the values first. Empty if nothing had to move. */
  readonly files: { readonly [name: string]: string };
  /** The attributes that mix text with references, which a variable file cannot hold. */
  readonly mixed: readonly string[];
}

export function toValuesFile(name: string): string {
  return name.replace(/\.tf$/, VALUES_SUFFIX);
}

/**
 * Each value becomes a variable without a default, so that a plan fails without the variable file.
 * The variables are not `sensitive`, because that mark turns an import into an update.
 */
export function separateValues(file: string, text: string, options: Options = {}): SeparatedFile {
  const { prefix = '', publicVariable, previous } = options;
  const masked = maskHcl(text);
  const taken = new Set(`${text}\n${previous}`.match(/(?<=^variable ")[\w-]+|^[\w-]+(?= +=)/gm));
  const values = new Map<string, string>();
  const mixed: string[] = [];
  let [configuration, offset] = ['', 0];
  for (const resource of listResources(text, masked)) {
    const attributes = listAttributes(text, masked, resource);
    for (const attribute of attributes) {
      if (attribute.start < offset || !isPrivate(resource.type, attribute, masked)) continue;
      const isEncoded = /^jsonencode\(.*\)$/s.test(masked.slice(attribute.start, attribute.end));
      const start = attribute.start + (isEncoded ? 'jsonencode('.length : 0);
      const end = attribute.end - Number(isEncoded);
      const [value, shape] = [text.slice(start, end), masked.slice(start, end)];
      if (!shape.includes('"') || isHarmless(value)) continue;
      if (!isLiteral(shape)) {
        const label = `${attribute.name} of ${resource.type}.${resource.name}`;
        if (!/\bvar\./.test(value)) mixed.push(label);
        continue;
      }
      const base = `${prefix}${resource.type.replace(/^aws_/, '')}_${resource.name}_${attribute.name}`;
      let name = base;
      for (let count = 2; taken.has(name); count += 1) name = `${base}_${count}`;
      taken.add(name);
      const kept = attributes.find(
        (one) => one.name === publicVariable && one.start > start && one.end < end,
      );
      const isMerged = kept !== undefined && attribute.name === 'runtime_environment_variables';
      const line = isMerged ? text.slice(kept.nameStart, kept.end) : '';
      const rest = isMerged
        ? text.slice(start, kept.nameStart).trimEnd() + text.slice(kept.end, end)
        : value;
      values.set(name, dedent(rest, attribute.nameStart - text.lastIndexOf('\n', start) - 1));
      configuration += text.slice(offset, start);
      configuration += isMerged
        ? `merge(var.${name}, { ${alignAttributes(line)} })`
        : `var.${name}`;
      offset = end;
    }
  }
  if (values.size === 0) return { files: {}, mixed };
  configuration = alignAttributes(configuration + text.slice(offset));
  const assignments = [...values].map(([name, value]) => `\n${name} = ${value}\n`).join('');
  const description = `Set in ${toValuesFile(file)}, which Git ignores. Ask for that file.`;
  const variables = formatHcl(
    [...values.keys()].map((name) =>
      labeled(['variable', name], { description, type: reference('any'), nullable: false }),
    ),
  );
  return {
    files: {
      [toValuesFile(file)]: (previous ?? VALUES_COMMENT) + alignAttributes(assignments),
      // An override file cannot declare a variable.
      ...(file.endsWith('_override.tf')
        ? { [file.replace(/_override\.tf$/, '_variables.tf')]: variables, [file]: configuration }
        : { [file]: `${configuration.trimEnd()}\n\n${variables}` }),
    },
    mixed,
  };
}

function isPrivate(type: string, { parent, name, start }: AttributeSpan, masked: string): boolean {
  // In a JSON string, the private members cannot be told from the others.
  if (name === 'container_definitions') return masked.startsWith(`"${TEXT}`, start);
  return PRIVATE.some((pattern) => pattern.test(`${type}.${parent}.${name}`));
}

/** An empty string, an ARN, or the options of the awslogs driver. */
function isHarmless(value: string): boolean {
  return /^("(arn:[\w:/.-]+)?"|\{(\s*"?awslogs-[\w-]+"? *= ".*"\n)+\s*\})$/.test(value);
}

function dedent(value: string, width: number): string {
  const indentation = new RegExp(`^ {0,${Math.max(width, 0)}}`);
  return splitLines(value)
    .map(({ line }) => line.replace(indentation, ''))
    .join('\n');
}
