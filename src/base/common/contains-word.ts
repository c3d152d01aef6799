/** Matches a whole name, so that `orders` is not found in `orders-api`. */
export function containsWord(text: string, name: string): boolean {
  const [first, ...others] = text.split(name);
  return others.some(
    (after, index) =>
      !/[\w-]/.test((others[index - 1] ?? first ?? '').slice(-1) + after.slice(0, 1)),
  );
}
