/** A short result shows this assumption only if a container ran out of files. */
export const OPEN_FILES_ASSUMPTION =
  "Containers behave the same with the Docker daemon's limit on open files (this machine cannot grant Fargate's 65,535)";
