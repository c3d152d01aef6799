/** A health check that a real container may have failed because of its `Host` header. */
export type RejectedHost = {
  /** The header's value. */
  readonly host: string;
  readonly addressOf: 'task' | 'load-balancer';
  /** Another value with which the same check passed. */
  readonly accepted?: string;
  /** Set if the check could not be repeated with an address of the real VPC. */
  readonly isRangeUnknown?: true;
};

/** What Django, Rails, Sinatra, Symfony, ASP.NET Core, Play and others log about a `Host` header. */
export const HOST_VALIDATION_LOG =
  /DisallowedHost|Invalid (HTTP_)?HOST|Blocked hosts?\b|HostAuthorization|Untrusted Host|Host (is )?not (permitted|allowed|trusted)|does not match an allowed host/i;

/** Whether frameworks respond with this status to a `Host` header that they do not allow. */
export function isHostRejection(status: number): boolean {
  return status === 400 || status === 403 || status === 421;
}
