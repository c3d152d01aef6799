// Recognizes the failures of an emulator, which say nothing about the program on AWS.

import type { LocalProblem } from '../../../aws/task-runtime/index.ts';
import type { ContainerExit } from '../../containers/index.ts';

/** SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGKILL and SIGSEGV. An emulator also needs more memory. */
const FATAL_EXIT_CODES = [132, 133, 134, 135, 136, 137, 139];
/** A launcher or a language runtime can report the signal, and exit with a code of its own. */
const FATAL_OUTPUT =
  /^qemu[\w-]*: |rosetta error|Illegal instruction|Segmentation fault|\bSIG(ILL|SEGV|BUS)\b|Function not implemented|lfstack\.push/;
/** Go also names SIGSEGV for this fault of a program. */
const OWN_FAULT = /nil pointer dereference/;

export function mayBeEmulatorCrash(
  exitCode: number | undefined,
  output: readonly string[],
): boolean {
  const shows = (pattern: RegExp): boolean => output.some((line) => pattern.test(line));
  return FATAL_EXIT_CODES.includes(exitCode ?? 0) || (shows(FATAL_OUTPUT) && !shows(OWN_FAULT));
}

export function describeEmulatorCrash(
  container: string,
  platform: string,
  { outOfMemory }: ContainerExit,
): LocalProblem {
  return {
    text: `Container ${container} ${outOfMemory ? 'ran out of memory' : 'crashed'} while this machine emulated ${platform}`,
    hint: `CPU emulation can crash a sound program, and needs more memory. Pass an image for this machine with --image ${container}=<image>, or use a ${platform} machine.`,
  };
}
