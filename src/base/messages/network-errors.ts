/** What programs and package managers print if a host does not answer, or a build's machine is at fault. */
import { anyOf } from './message.ts';

/** The name does not resolve, or nothing answers at its address. */
export const UNREACHABLE_HOST = anyOf(
  /\bE(AI_AGAIN|NOTFOUND|TIMEDOUT|(HOST|NET)UNREACH)\b|temporary failure (in name resolution|resolving)/,
  /could not (resolve (host|proxy)|translate host)|no such host|name or service not known|name does not resolve|bad address|unknown ?host/,
  /network is unreachable|no route to host|connect(ion)? timed out|ConnectTimeout|i\/o timeout|Could not connect to the endpoint URL/,
);

/** A build cannot download from a registry, whatever its credentials. */
export const REGISTRY_OUTAGE = anyOf(
  UNREACHABLE_HOST,
  /\bECONNRESET\b|temporary error|dial tcp|TLS handshake timeout|Read timed out/,
  /429 Too Many|50[234] +(Bad|Service|Gateway)|\bcode E(429|50[0234])\b|too many 50\d error responses/,
  /after connection broken by|request to https?:\S+ failed/,
);

/** A build fails for the network, disk, memory, processor or credentials of this machine. */
export const LOCAL_BUILD_ERROR = anyOf(
  REGISTRY_OUTAGE,
  /\b(ENOSPC|E401|E403)\b|certificate verif|self.signed certificate|unable to get local issuer|401 Unauthorized|403 Forbidden|permission denied \(publickey/,
  /no space left on device|exec format error|qemu: |error running container: .*creating container|(code|status):? 137\b/,
);
