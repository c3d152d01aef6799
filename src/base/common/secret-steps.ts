/** A line of a script or README that stores a value in a secret before a stack needs it. */
export interface SecretStep {
  readonly file: string;
  /** The words around the line. */
  readonly words: readonly string[];
  /** Set if the command spells out the name of its secret. */
  readonly name?: string;
  /** Set if the command spells out the whole value. */
  readonly command?: string;
  /** Set if its script then deploys the stack. It need not name the secret. */
  readonly precedesStack?: boolean;
}

/** Returns the file of a step that supplies the key. */
export function findSecretStep(
  steps: readonly SecretStep[],
  { name, key }: { readonly name?: string | undefined; readonly key?: string | undefined },
): string | undefined {
  const names = [name, key].filter((one) => one !== undefined);
  return steps.find(
    (step) =>
      (name === undefined || (step.name ?? name) === name) &&
      (key === undefined || (step.command?.includes(key) ?? true)) &&
      (names.length === 0 || step.precedesStack || names.some((one) => step.words.includes(one))),
  )?.file;
}
