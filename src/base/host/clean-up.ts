// Lets the CLI print its result before directories with many files are removed.

let deferred: (() => Promise<void>)[] | undefined;

/** Runs the clean-ups of an action after it. A process can have only one such action at a time. */
export async function deferCleanUps(action: () => Promise<void>): Promise<void> {
  const own: NonNullable<typeof deferred> = [];
  deferred = own;
  try {
    await action();
  } finally {
    if (deferred === own) deferred = undefined;
    for (const cleanUp of own) await cleanUp();
  }
}

/** Runs a clean-up now, unless it is deferred. */
export async function scheduleCleanUp(cleanUp: () => Promise<void>): Promise<void> {
  if (deferred === undefined) await cleanUp();
  else deferred.push(cleanUp);
}
