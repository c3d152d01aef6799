// Makes the placeholders for the imported name and ARN of one resource agree.

/** The exports of the CDK, and those that differ only in a last word. The groups identify the resource. */
const ARN_EXPORT = /^(.*ExportsOutput)FnGetAtt(.+)Arn[\dA-F]{8}$|^(.+?)[-_:]?(?:Arn|ARN|arn)$/;
const NAME_EXPORT = /^(.*ExportsOutput)Ref(.+)[\dA-F]{8}$|^(.+?)[-_:]?(?:Name|NAME|name)$/;
const RESOURCE_NAME =
  /(?<=^arn:.*:(?:(?:repository|cluster|role|table)\/|log-group:|function:|s3:::))[\w./-]+/;

/** Returns the value, changed to fit the placeholder that its counterpart already has. */
export function agreeWithCounterpart(
  name: string,
  value: string,
  earlier: readonly { readonly name: string; readonly value: string }[],
): string {
  const identify = (text: string, pattern: RegExp) => pattern.exec(text)?.slice(1).join('');
  const findValue = (own: RegExp, other: RegExp): string | undefined => {
    const resource = identify(name, own);
    return resource && earlier.find((one) => identify(one.name, other) === resource)?.value;
  };
  if (!value.startsWith('arn:'))
    return RESOURCE_NAME.exec(findValue(NAME_EXPORT, ARN_EXPORT) ?? '')?.[0] ?? value;
  const named = findValue(ARN_EXPORT, NAME_EXPORT);
  return named && !named.startsWith('arn:') ? value.replace(RESOURCE_NAME, () => named) : value;
}
