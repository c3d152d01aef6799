import { UserError } from '../../base/common/index.ts';

/** All errors in order of discovery. CloudFormation itself reports only the first. */
export type TemplateErrors = UserError[];

/** Runs an action. If it throws a UserError, collects the error and returns undefined. */
export function tryOrCollect<Result>(
  errors: TemplateErrors,
  action: () => Result,
): Result | undefined {
  try {
    return action();
  } catch (error) {
    collectError(errors, error);
    return undefined;
  }
}

/** Collects a UserError and rethrows anything else. */
export function collectError(errors: TemplateErrors, error: unknown): void {
  if (!(error instanceof UserError)) throw error;
  errors.push(error, ...error.others);
}

/** Runs an action that collects errors, then throws the first one with the rest in `others`. */
export function runValidation<Result>(action: (errors: TemplateErrors) => Result): Result {
  const errors: TemplateErrors = [];
  let result: Result;
  try {
    result = action(errors);
  } catch (error) {
    collectError(errors, error);
    throw combineErrors(errors) ?? error;
  }
  const first = combineErrors(errors);
  if (first !== undefined) throw first;
  return result;
}

/** Keeps only the first error at each position, because later ones are consequences of it. */
function combineErrors(errors: TemplateErrors): UserError | undefined {
  const positions = new Set<string>();
  const [first, ...others] = errors.filter(({ span }) => {
    const position = `${span?.line}:${span?.column}`;
    const isNew = span === undefined || !positions.has(position);
    positions.add(position);
    return isNew;
  });
  if (first === undefined || others.length === 0) return first;
  const { code, message, hint, span, detail } = first;
  return new UserError(code, message, { hint, span, others, detail });
}
