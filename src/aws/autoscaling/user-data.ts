import { parseObject } from '../../base/common/index.ts';
import { parseStartupEffects, type StartupEffects } from './startup-commands.ts';

/** ECS agent settings inferred from user data. */
export interface AgentConfig extends StartupEffects {
  /** Whether it runs code or loads settings that the template does not contain. */
  readonly isExternal: boolean;
  /** Whether it runs a script file, an include, compressed data or a configuration tool. */
  readonly runsUnseenCode: boolean;
  /** `default` if none is set; null if it cannot be determined. */
  readonly cluster: string | null;
  /** Why a configured cluster is ignored: `ecs.config` is overwritten, or `Fn::Sub` is missing. */
  readonly clusterLostBy: 'rewritten' | 'unreplaced' | null;
  readonly mentionsAgent: boolean;
  readonly form: UserDataForm;
  /** Whether it might install the agent, directly or through a download. */
  readonly installsAgent: boolean;
  /** `ECS_INSTANCE_ATTRIBUTES` */
  readonly attributes: { readonly [name: string]: string };
  /** Whether it sets attributes in a way that cannot be read. */
  readonly hasUnknownAttributes: boolean;
  /** `ECS_RESERVED_MEMORY` */
  readonly reservedMebibytes: number;
  /** `ECS_ENABLE_GPU_SUPPORT` */
  readonly hasGpuSupport: boolean;
  /**
   * `ECS_AVAILABLE_LOGGING_DRIVERS`; undefined for the AMI's default, null if unknown.
   */
  readonly logDrivers: readonly string[] | null | undefined;
}

/** cloud-init and Windows run a `script`, Bottlerocket reads `settings`; `unread` is ignored. */
type UserDataForm = 'script' | 'settings' | 'unread' | 'empty';

/**
 * cloud-init detects the format from the first line and ignores unknown formats. Other systems use
 * JSON, or YAML that starts with a version.
 * @see https://cloudinit.readthedocs.io/en/latest/explanation/format.html
 */
const SCRIPT =
  /^(#!|#cloud-|#include|#part-handler|## template:|content-type:|mime-version:|<\w+>|\{|version:)/i;

/** Commands that may load configuration from outside the user data. */
const EXTERNAL_CONFIG = /ecs\.config|\bcfn-init\b|\baws\s+s3\b|\bcurl\b|\bwget\b|s3:\/\//;
/** Includes, compressed data, configuration management, PowerShell downloads and script files. */
const EXTERNAL_CODE =
  /^#include|\bH4sI|\b(git\s+clone|aws\s+(s3api|ssm|secretsmanager)|ansible[\w-]*|chef-\w+|puppet|salt-\w+|Invoke-(WebRequest|RestMethod|Expression)|(Read|Copy)-S3Object|DownloadFile)\b|^[\s-]*(sudo\s+)?((ba)?sh\s+|source\s+|python3?\s+|[.&]\s+)?[\w./:\\-]+\.(sh|py|ps1)\b|bootstrap-containers/m;
const DOWNLOADS = /\bcfn-init\b|\baws\s+s3\b|\b(curl|wget)\b(?!.*169\.254\.)/;
const INSTALLS =
  /\becs-init\b|\becs-agent\b|extras\s+(install|enable)\b[^\n]*\becs\b|\bcfn-init\b|\baws\s+s3\b|\bcurl\b|\bwget\b/;
const MENTIONS_AGENT = /\bECS_[A-Z]+|Initialize-ECSAgent|\bsettings"?\."?ecs\b|ecs\.config/;

/**
 * Searches shell scripts, cloud-init, MIME parts and PowerShell for agent settings. The last
 * assignment wins, as in `ecs.config`.
 * Source: developer guide, "Bootstrapping Amazon ECS Linux container instances to pass data",
 * "Amazon ECS container agent configuration", "Bootstrapping Amazon ECS Windows container
 * instances".
 * @param userData - base64 or plain text
 * @param metadata - resource metadata, which `cfn-init` reads
 */
export function parseAgentConfig(userData: string, metadata = ''): AgentConfig {
  const script = extractStartupScript(userData, metadata);
  const text = removeOverwrittenLines(script);
  const isMissingSub = MISSING_SUB.test(text) && !SETS_VARIABLES.test(text);
  const clusterName = isMissingSub ? undefined : findClusterName(text);
  const decoded = decodeUserData(userData).trim();
  const runsUnseenCode = EXTERNAL_CODE.test(text) || /^#include/m.test(decoded) || isGzip(decoded);
  const isExternal =
    !isMissingSub && (runsUnseenCode || EXTERNAL_CONFIG.test(removeLiteralWrites(text)));
  const effects = parseStartupEffects(text);
  return {
    runsUnseenCode,
    plugins: effects.plugins,
    hasUnknownCommands: effects.hasUnknownCommands || runsUnseenCode,
    isExternal: runsUnseenCode || DOWNLOADS.test(text),
    hasUnknownAttributes: hasUnknownAttributes(text),
    cluster: clusterName === undefined ? (isExternal ? null : 'default') : clusterName,
    clusterLostBy: isMissingSub
      ? 'unreplaced'
      : clusterName === undefined && findClusterName(script) !== undefined
        ? 'rewritten'
        : null,
    mentionsAgent: MENTIONS_AGENT.test(text),
    form: detectFormat(decoded),
    installsAgent: runsUnseenCode || INSTALLS.test(text),
    attributes: parseAttributes(text),
    reservedMebibytes: Number(findLastMatch(text, /\bECS_RESERVED_MEMORY=["']?(\d+)/g) ?? 0),
    hasGpuSupport: findLastMatch(text, /\bECS_ENABLE_GPU_SUPPORT=["']?(\w+)/g) === 'true',
    logDrivers: parseLogDrivers(text) ?? (isExternal ? null : undefined),
  };
}

/** A reference such as `${Cluster}` outside `Fn::Sub`. The shell expands it to an empty string. */
const MISSING_SUB = /\bECS_CLUSTER=["']?\$\{(AWS::\w+|[A-Z]+[a-z]\w*)\}/;
const SETS_VARIABLES = /^\s*(source|\.|eval|read|export)\s|^\s*[A-Z]+[a-z]\w*=/m;
const WRITES_CONFIG = /^\s*(?:sudo\s+)?(?:echo|printf)\b.*\becs\.config\b/;
/** A standalone command that spells out the settings it writes. */
const LITERAL_WRITE = /^\s*(?:sudo\s+)?(?:echo|printf|cat(?=.*<<))\b(?:[^$`;&]|(?<==)\$)*$/;
const OVERWRITES_CONFIG = /(?:[^>\d]>\s*|\btee\s+)["']?\/etc\/ecs\/ecs\.config["']?\s*(?:$|<<|>)/;
const OPENS_BRANCH = /^\s*(?:if|case)\s/;
const CLOSES_BRANCH = /(?:^|;)\s*(?:fi|esac)\b/;

/** Drops writes to `ecs.config` that a later, unconditional command overwrites. */
function removeOverwrittenLines(script: string): string {
  const lines = script.split('\n');
  let lastOverwrite = -1;
  let depth = 0;
  for (const [index, line] of lines.entries()) {
    if (OPENS_BRANCH.test(line)) depth += 1;
    if (depth === 0 && LITERAL_WRITE.test(line) && OVERWRITES_CONFIG.test(line))
      lastOverwrite = index;
    if (depth > 0 && CLOSES_BRANCH.test(line)) depth -= 1;
  }
  return lines
    .filter((line, index) => index >= lastOverwrite || !WRITES_CONFIG.test(line))
    .join('\n');
}

/** Drops the lines that write literal text to `ecs.config`. */
function removeLiteralWrites(script: string): string {
  const lines = script.split('\n');
  return lines.filter((line) => !WRITES_CONFIG.test(line) || /[$`]/.test(line)).join('\n');
}

/** Returns all startup code that the template contains, without comments. */
export function extractStartupScript(userData: string, metadata = ''): string {
  const script = stripComments(appendDecodedParts(decodeUserData(userData)));
  return /\bcfn-init\b/.test(script) ? `${stripComments(metadata)}\n${script}` : script;
}

/** `#!/bin/bash echo …`: the result of using YAML's `>` instead of `|` for a script. */
const FOLDED_SCRIPT = /^#!.*\bECS_CLUSTER\b/;

function detectFormat(text: string): UserDataForm {
  if (text === '') return 'empty';
  if (/^\[?"?settings\b/m.test(text)) return 'settings';
  if (FOLDED_SCRIPT.test(text)) return 'unread';
  return isGzip(text) || SCRIPT.test(text) ? 'script' : 'unread';
}

function isGzip(text: string): boolean {
  return text.startsWith('\u001f');
}

/** Returns undefined if no cluster is set, or null if it comes from an unknown variable. */
function findClusterName(text: string): string | null | undefined {
  const given =
    findLastMatch(text, /\bECS_CLUSTER\\?["']?\s*[=,]\s*\\?["']?([^\s"'\\>;,)]*)/g) ??
    findLastMatch(text, /Initialize-ECSAgent[^\n]*?-Cluster\s+["']?([^\s"';]+)/gi) ??
    findLastMatch(
      text,
      /\[settings"?\."?ecs"?\](?:(?!\n\s*\[)[\s\S])*?\bcluster"?\s*=\s*["']([^"']+)/g,
    ) ??
    findLastMatch(text, /\becs"?\."?cluster"?\s*=\s*["']([^"']+)/g);
  if (given === undefined) return undefined;
  const variable = /^\$\{?(?:env:)?(\w+)\}?$/i.exec(given)?.[1];
  if (variable === undefined) return /[$`]/.test(given) ? null : given || 'default';
  return (
    findLastMatch(text, new RegExp(`(?:^|\\s|\\$)${variable}\\s*=\\s*["']?([^\\s"'$;]+)`, 'g')) ??
    null
  );
}

function decodeUserData(userData: string): string {
  const compact = userData.replaceAll(/\s/g, '');
  const isEncoded = compact.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(compact);
  return isEncoded ? fromBase64(compact) : userData;
}

/** Appends the base64 parts (of MIME, `write_files` or a template) that mention the agent. */
export function appendDecodedParts(text: string): string {
  const parts = text.match(/(?:[A-Za-z0-9+/]{20,}\s*)+={0,2}/g) ?? [];
  const parsed = parts.map((part) => fromBase64(part.replaceAll(/\s/g, '')));
  return [text, ...parsed.filter((part) => MENTIONS_AGENT.test(part))].join('\n');
}

function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}

function stripComments(text: string): string {
  return text.replaceAll(/^\s*#(?!!).*$/gm, '');
}

function findLastMatch(text: string, pattern: RegExp): string | undefined {
  return [...text.matchAll(pattern)].at(-1)?.[1];
}

function parseLogDrivers(text: string): readonly string[] | undefined {
  const given = findLastMatch(
    text,
    /\bECS_AVAILABLE_LOGGING_DRIVERS\\?["']?\s*[=,]\s*\\?["']?(\[[^\]]*\])/g,
  );
  return given?.match(/[a-z][a-z-]*/g) ?? undefined;
}

const ATTRIBUTES = /\bECS_INSTANCE_ATTRIBUTES=["']?(\{[^}]*\})/g;

/** Attributes can also come from variables, the API, Bottlerocket settings or PowerShell. */
function hasUnknownAttributes(text: string): boolean {
  const unread = text.replaceAll(ATTRIBUTES, (match) => (/[$`]|\\\\/.test(match) ? match : ''));
  return /instance[_-]attributes|put-?_?attributes/i.test(unread);
}

function parseAttributes(text: string): AgentConfig['attributes'] {
  const given = findLastMatch(text, ATTRIBUTES);
  const parsed = parseObject(given?.replaceAll('\\"', '"') ?? '') ?? {}; // The agent also ignores invalid JSON.
  const entries = Object.entries(parsed).map(([name, value]) => [name, String(value)] as const);
  return Object.fromEntries(entries.filter(([, value]) => !/[$`]/.test(value)));
}
