/** What common runtimes, shells and clients print when a program cannot start or continue. */

import { findErrorLines, findSpeaker } from '../common/index.ts';
import { anyOf, type CauseMessage, findMessage } from './message.ts';
import { SYMPTOMS } from './symptoms.ts';

interface OutputMessage extends CauseMessage {
  /** Set if a container definition shows whether the advice applies. */
  readonly isInDefinition?: true;
}

/** The nginx image prints the question "read-only file system?" and continues. */
export const READ_ONLY = /read-only file system(?!\?)/i;
/** Python, Ruby, Spring Boot and .NET report only that they have no temporary directory. */
export const NO_TEMPORARY_DIRECTORY =
  /No usable temporary directory|could not find a temporary directory|Unable to create tempDir|Failed to create CoreCLR, HRESULT: 0x8007001E/;
/** Clients pass on the server's message. PostgreSQL before 14 says "SSL off". */
export const POSTGRES_REFUSAL = /no pg_hba\.conf entry for .*(no encryption|SSL off)/;
export const MYSQL_REFUSAL = /insecure transport are prohibited|ER_SECURE_TRANSPORT_REQUIRED/;
export const WRONG_ARCHITECTURE = /exec format error/;

const MISSING_MODULE = anyOf(
  /\b(ModuleNotFound|Import|Load|NoSuchMethod)Error\b|ClassNotFoundException/,
  /NoClassDefFoundError(?!: Could not initialize)/, // An initializer can fail for any reason.
  /no module named|(cannot|could not) (find|load|import)( or load)? (module|package|such file|file or assembly|main class)/,
  /MODULE_NOT_FOUND|Error: Could not import '|missing script|can't open file '|unable to access jarfile|no main manifest attribute|failed opening required/,
);
const MISSING_LIBRARY =
  /error (while )?loading shared librar|\b(UnsatisfiedLink|UnsupportedClassVersion)Error\b/;
const MISSING_COMMAND =
  /command not found|executable file not found|\bspawn \S+ ENOENT|^\S*sh: .*: not found$/;
const MISSING_INTERPRETER = /^exec \S+: no such file/;
const INVALID_CODE = anyOf(
  /\b(Indentation|Tab|Name|Reference)Error\b|PHP Parse error|^\S*sh: .*syntax error/,
  /^(?!.*JSON).*\bSyntaxError\b/, // Node.js also throws it for data.
);
/** The program cannot be loaded or refers to code that does not exist, whatever it can reach. */
export const PROGRAM_FAULT = anyOf(
  MISSING_MODULE,
  MISSING_LIBRARY,
  MISSING_COMMAND,
  MISSING_INTERPRETER,
  INVALID_CODE,
);

export const CONTAINER_OUTPUT: readonly OutputMessage[] = [
  {
    pattern: WRONG_ARCHITECTURE,
    code: 'WRONG-PLATFORM',
    title: 'The image is built for another CPU architecture',
    hint: 'Build the image for the architecture that runs it, such as with --platform linux/amd64.',
  },
  {
    pattern: anyOf(READ_ONLY, NO_TEMPORARY_DIRECTORY),
    isInDefinition: true,
    title: 'The program cannot write to a read-only file system',
    hint: 'If ReadonlyRootFilesystem is true, mount a volume at the directory. If the directory is in a volume, remove ReadOnly from its mount point and, for EFS, allow elasticfilesystem:ClientWrite.',
  },
  {
    pattern:
      /heap out of memory|java\.lang\.OutOfMemoryError|OutOfMemoryException|\bMemoryError\b|(runtime:|Perhaps) out of memory|Cannot allocate memory|Allowed memory size of|\bOOMKilled(?!\W+false)/i,
    code: 'OUT-OF-MEMORY',
    title: 'The program runs out of memory',
    hint: "Raise the container's memory and any heap limit of the runtime, or reduce the application's memory use.",
  },
  {
    pattern: /no space left on device/i,
    title: 'The disk is full',
    hint: 'Write less data, or add disk space. For a Fargate task, increase EphemeralStorage.',
  },
  {
    pattern: /too many open files|max file descriptors .* too low|vm\.max_map_count .* too low/i,
    title: 'The program needs a higher limit of the operating system',
    hint: "Raise nofile in the container's Ulimits. vm.max_map_count can be raised only on an EC2 instance.",
  },
  {
    pattern: /address already in use|EADDRINUSE|Port \d+ (is|was) already in use/i,
    title: "The program's port is already in use",
    hint: 'Give each process its own port. Containers share their ports in the awsvpc and host network modes.',
  },
  {
    pattern:
      /listen EACCES|bind(\(\) to \S+ failed \(13)?: permission denied|SocketException( \(13\))?: Permission denied|Permission denied.{0,40}\bbind/i,
    isInDefinition: true,
    title: 'The program may not listen on its port',
    hint: "A user other than root needs a port of 1024 or above. Change the port in the program and in the service's configuration.",
  },
  {
    pattern: anyOf(
      MISSING_INTERPRETER,
      /exec user process caused:? "?no such file|bad interpreter|env: \S{0,3}sh\S{0,3}: No such file/,
    ),
    title: 'The interpreter of the start program is missing',
    hint: 'Save a script with LF line endings, and make sure that the image has the program in its #! line. A binary needs the C library that it was built for.',
  },
  {
    pattern: anyOf(
      MISSING_LIBRARY,
      /cannot open shared object file|GLIBC\S+ not found|invalid ELF header|must install or update \.NET|could not locate the Query Engine/,
    ),
    title: 'The image lacks a library or runtime version that the program needs',
    hint: 'Install it in the final stage of the image, or build the program on the same base image and architecture.',
  },
  {
    pattern: MISSING_MODULE,
    title: 'The program cannot load a module or file',
    hint: 'Install or copy it in the final stage of the image, or correct its name and the working directory.',
  },
  {
    pattern: MISSING_COMMAND,
    code: 'PROGRAM-MISSING',
    title: 'The image lacks a command',
    hint: 'Install it in the final stage of the image, or correct its name or PATH.',
  },
  {
    pattern: SYMPTOMS['rejected-login'],
    title: 'The database rejects the credentials',
    hint: 'Check the user name and the password that the container receives. A container reads a secret only when it starts.',
  },
  {
    pattern: anyOf(POSTGRES_REFUSAL, MYSQL_REFUSAL),
    isInDefinition: true,
    title: 'The database refuses connections without TLS',
    hint: 'Enable TLS in the client. A client that verifies the certificate also needs the RDS certificate bundle.',
  },
  {
    pattern: /column \S+ (does not|doesn't) exist|\bP30(05|09|18)\b|Can't locate revision/i,
    hasSeveralCauses: true,
    title: 'The database and the image have different versions of the schema',
    hint: 'Either can be the newer one. After a rollback, the database can be ahead of the image.',
  },
  {
    pattern: anyOf(SYMPTOMS['missing-table'], SYMPTOMS['other-schema']),
    title: 'The database does not have the schema that the program expects',
    hint: 'Check the name of the database, and complete its migrations before the service starts.',
  },
  {
    pattern: /too many (connections|clients)|remaining connection slots/i,
    title: 'The database has no free connection',
    hint: 'Use smaller connection pools or RDS Proxy. During a deployment, both the old and the new tasks connect.',
  },
  {
    pattern: SYMPTOMS['untrusted-certificate'],
    title: "The program does not trust a server's certificate",
    hint: 'Add the certificate authority to the image, such as ca-certificates or the RDS certificate bundle.',
  },
  {
    pattern:
      /\/[\da-f]{32} is not authorized to perform|\(AccessDenied\) when calling the (GetObject|PutObject|ListObjects)/,
    title: 'AWS denies a call of the task',
    hint: 'Allow the action for the role that makes the call. The application uses the task role, and not the execution role.',
  },
  {
    pattern:
      /Unable to (locate|load) (AWS )?credentials|Could not load credentials from any providers|NoCredentialProviders|Missing credentials in config|no EC2 IMDS role found/,
    title: 'The program has no AWS credentials',
    hint: 'Set TaskRoleArn for an ECS task, or InstanceRoleArn for App Runner. Elsewhere, configure a profile or a role.',
  },
  {
    pattern:
      /You must specify a region|Region is missing|Missing region in config|could not find region configuration/,
    title: 'The program has no AWS Region',
    hint: 'Set the environment variable AWS_REGION, or AWS_DEFAULT_REGION for Python.',
  },
  {
    pattern: SYMPTOMS['unknown-host'],
    title: 'A host name does not resolve',
    hint: 'Check the name. Another service has a name only with Service Connect or Cloud Map, and the containers of an awsvpc task reach each other at localhost.',
  },
  {
    pattern: SYMPTOMS['refused-at-localhost'],
    isInDefinition: true,
    title: "Nothing accepts the program's connection to localhost",
    hint: 'Pass it the address of the service that it needs. If that is another container of the task, wait for it with DependsOn.',
  },
  {
    pattern: SYMPTOMS['unreachable-database'],
    title: 'The program cannot reach its database',
    hint: "Check the host and the port, that the database is running, and that its security group allows the port from the service's security group.",
  },
  {
    pattern: SYMPTOMS.refused,
    title: "A server refuses the program's connection",
    hint: 'Check the host and the port, and that the server is running. If it starts later, retry the connection.',
  },
  {
    pattern: SYMPTOMS['no-answer'],
    title: 'A connection of the program gets no answer',
    hint: 'Check the security groups of both sides. An address outside the VPC needs a NAT gateway, a VPC endpoint or a public IP address.',
  },
  {
    pattern:
      /\b[A-Z][A-Z\d]{0,40}_[A-Z\d_]{1,60}\W? (is not set|is required|must be set|is missing)|([Mm]issing|[Ii]nvalid) (required )?env(ironment)? var|[Ee]nvironment variable.{0,80}(not (set|found|defined)|is (required|missing)|must be set)|KeyError: '[A-Z_]+'|Could not resolve placeholder|unbound variable|Missing \W?secret_key_base|ImproperlyConfigured|validation errors? for Settings|superuser password is not specified/,
    title: 'A setting is missing or not valid',
    hint: 'Pass it to the container as an environment variable or a secret.',
  },
  {
    pattern: /Invalid HTTP_HOST header|Blocked hosts?: /,
    code: 'HOST-NOT-ALLOWED',
    title: 'The program rejects the Host header of a request',
    hint: "A load balancer's health check sends the task's IP address. Exempt its path from host validation.",
  },
  {
    pattern: /permission denied(?! (for|to) )|\bEACCES\b|operation not permitted/i,
    isInDefinition: true,
    title: "The program's user lacks a permission",
    hint: 'Give that user access to the file or directory, and make a script executable. Only root can write to a new volume or EFS file system.',
  },
  {
    pattern: SYMPTOMS['missing-file'],
    title: 'A file that the program needs does not exist',
    hint: 'Copy it into the final stage of the image, or correct its path. A volume hides the files at its mount point.',
  },
  {
    pattern: anyOf(INVALID_CODE, SYMPTOMS['code-fault']),
    title: 'The program fails in its own code',
    hint: 'Correct the code that its output names, or the setting that it reads.',
  },
];

/** The lines above an error can say what the program was doing. */
const LINES_BEFORE_ERROR = 4;
const MATCHED_LENGTH = 4_000;
const HARMLESS =
  /^.{0,80}(?:\b(?:WARN(?:ING)?|INFO|DEBUG|NOTICE)\b|\b(?:[Ww]arn(?:ing)?|info|debug|notice)[\]:"])/;

const TOLERATED =
  /\b(?:using (?:the )?defaults?|falling back|ignoring|skipping|continuing)\b|to suppress this message/i;
const READY =
  /\b(?:listening (?:on|at)|(?:server|app|application) (?:is )?(?:started|running|ready)|(?:running|started|serving) (?:on|at) (?:port|http)|started \w+ in \d|ready (?:for start up|to (?:accept|handle)|in \d)|resuming normal operations|startup complete|start worker process|connected to)/i;
const FAILED = /error|exception|fail|\b(?:not|cannot|unable)\b|\?/i;
const FATAL = /\b(?:fatal|emerg|panic|uncaught|unhandled|traceback)\b|^Node\.js v\d/i;
const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?/;

/** Whether a line says itself that the program goes on. */
function isHarmlessLine(line: string): boolean {
  return (
    (HARMLESS.test(line) || TOLERATED.test(line)) && !/^.{0,40}\b(?:FATAL|CRITICAL)\b/.test(line)
  );
}

/** Counts the lines before the one in which a program says that it is ready. */
function countSurvivedLines(lines: readonly string[]): number {
  const times = lines.flatMap((line) => TIME.exec(line) ?? []);
  // The console lists the newest line first.
  if ((times[0] ?? '') > (times.at(-1) ?? '')) return 0;
  const seen = new Set<string>();
  let count = 0;
  for (const [index, line] of lines.entries()) {
    const ready = FAILED.test(line) ? undefined : READY.exec(line)?.[0];
    // What follows a fatal line, or repeats the start, is the output of the next task.
    if (FATAL.test(line) || seen.has(ready ?? '')) break;
    if (ready === undefined) continue;
    seen.add(ready);
    count = index;
  }
  return count;
}

/** Omits the lines that cannot say why a program ended. */
export function omitSurvivedLines(lines: readonly string[]): readonly string[] {
  return lines.slice(countSurvivedLines(lines)).filter((line) => !isHarmlessLine(line));
}

/** Omits the lines before the last error, because the program has survived them. */
export function selectFinalLines(all: readonly string[]): readonly string[] {
  const lines = all.slice(countSurvivedLines(all));
  const [error = 0] = findErrorLines(lines);
  const speaker = findSpeaker(lines[error] ?? '');
  return lines
    .slice(Math.max(0, error - LINES_BEFORE_ERROR))
    .filter((line) => speaker === undefined || (findSpeaker(line) ?? speaker) === speaker);
}

/** Finds the known message in the last error of a program's output, or else in its latest line that has one. */
export function findOutputCause(
  lines: readonly string[],
): (OutputMessage & { readonly line: string }) | undefined {
  const errors = findErrorLines(lines).flatMap((index) => lines[index] ?? []);
  for (const line of [...lines, ...errors].reverse()) {
    const message = findMessage(CONTAINER_OUTPUT, line.slice(0, MATCHED_LENGTH));
    if (message !== undefined && !isHarmlessLine(line)) return { ...message, line };
  }
  return undefined;
}
