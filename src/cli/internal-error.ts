import { readPackageVersion } from './version.ts';

export function formatInternalError(error: unknown): string {
  const trace = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `${trace}

This is a bug in overcast-cfn, not in your template. Please report it in the project's issue
tracker with the stack trace above, the command you ran and, if possible, the template.
overcast-cfn ${readPackageVersion()}, Node ${process.version}, ${process.platform}
`;
}
