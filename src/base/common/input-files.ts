/** Learns which files a command depends on. Nested and included files are only found during a run. */
export interface InputObserver {
  /** Called before a file is read. The file may not exist. */
  add(file: string): void;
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

export function forgetInputs(directory: string): void {
  for (const observer of observers) observer.forget(directory);
}
