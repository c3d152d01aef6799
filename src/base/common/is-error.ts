/** Unlike `instanceof`, also recognizes the errors of Node.js inside a VM context such as Jest's. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
