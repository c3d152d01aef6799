import { buffer } from 'node:stream/consumers';
import type { CommandOptions, CommandResult, ContainerFile } from '../../containers/index.ts';
import type { DockerDaemon } from './daemon.ts';
import { decodeLines } from './output.ts';

/** Runs a command in a running container, without a shell, and waits for it to exit. */
export async function runInContainer(
  { docker }: DockerDaemon,
  name: string,
  command: readonly string[],
  { user, environment = [], signal }: CommandOptions = {},
): Promise<CommandResult> {
  const abort = signal === undefined ? {} : { abortSignal: signal };
  const exec = await docker.getContainer(name).exec({
    Cmd: [...command],
    Env: [...environment],
    AttachStdout: true,
    AttachStderr: true,
    ...(user !== undefined && { User: user }),
    ...abort,
  });
  const lines = decodeLines(await buffer(await exec.start(abort)));
  const { ExitCode } = await exec.inspect();
  return { exitCode: ExitCode ?? -1, lines };
}

/** Writes files into a created or running container. */
export async function writeContainerFiles(
  { docker }: DockerDaemon,
  name: string,
  files: readonly ContainerFile[],
): Promise<void> {
  if (files.length === 0) return;
  const { default: tar } = await import('tar-stream');
  const archive = tar.pack();
  for (const { path, content, mode = 0o644, uid = 0, gid = 0 } of files) {
    const type = content === null ? 'directory' : 'file';
    archive.entry({ name: path.slice(1), type, mode, uid, gid }, content ?? '');
  }
  archive.finalize();
  await docker.getContainer(name).putArchive(await buffer(archive), { path: '/' });
}
