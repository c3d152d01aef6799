/** Learns which files a command depends on. Nested and included files are only found during a run. */
export interface InputObserver {
  /** Called before a file is read. The file may not exist. */
  add(file: string): void;
  /** Called before an image is built from a directory of the project. */
  addBuildDirectory?(directory: string): Promise<void>;
  /** Called after a CDK app has copied an image asset from a directory. */
  addAssetDirectory?(directory: string): Promise<void>;
  /** Called when a temporary directory is removed. */
  forget(directory: string): void;
}

const observers = new Set<InputObserver>();

/** @returns a function that removes the observer */
export function observeInputs(observer: InputObserver): () => void {
  observers.add(observer);
  return () => observers.delete(observer);
}

export function reportInput(file: string): void {
  for (const observer of observers) observer.add(file);
}

export async function reportBuildDirectory(directory: string): Promise<void> {
  for (const observer of observers) await observer.addBuildDirectory?.(directory);
}

export async function reportAssetDirectory(directory: string): Promise<void> {
  for (const observer of observers) await observer.addAssetDirectory?.(directory);
}

export function forgetInputs(directory: string): void {
  for (const observer of observers) observer.forget(directory);
}
