export type Limiter = <T>(action: () => Promise<T>) => Promise<T>;

/** Returns a function that runs at most `size` actions at a time, in order. */
export function createLimiter(size: number): Limiter {
  const waiting: (() => void)[] = [];
  let free = size;
  return async (action) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await action();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}
