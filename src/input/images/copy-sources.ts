/** Lists what the COPY and ADD instructions of all stages take from the context. It needs no parser. */
export function listCopySources(dockerfile: string): readonly string[] {
  return (dockerfile.replace(/\\\r?\n/g, ' ').match(/^[ \t]*(COPY|ADD)\s(?!.*--from).*/gim) ?? [])
    .flatMap((line) => line.match(/[^\s"[\],]+/g)?.slice(1, -1) ?? [])
    .filter((source) => !/^(--|<<|\w+:)/.test(source));
}
