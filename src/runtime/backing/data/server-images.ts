import type { BackingError, DataVolume, UnavailableDependency } from '../../containers/index.ts';
import type { BackingContext } from '../context.ts';

/** Returns the image of `serverImages`. A volume keeps that image until the setting names another. */
export function findConfiguredImage(
  { known }: Pick<BackingContext, 'known'>,
  stock: string,
  volume?: Pick<DataVolume, 'configuredImage'>,
): string | undefined {
  return known?.local?.serverImages?.[stock] ?? volume?.configuredImage;
}

/** Describes a server that has not started. An image of `serverImages` that has never run is named as the cause. */
export function describeFailedStart(
  context: Pick<BackingContext, 'known'>,
  { stock, image }: { readonly stock: string; readonly image: string },
  error: BackingError,
  volume?: Pick<DataVolume, 'configuredImage'>,
): Pick<UnavailableDependency, 'reason' | 'hint' | 'isUnstarted' | 'failedImage'> {
  const common = { reason: error.message, isUnstarted: true } as const;
  if (image === findConfiguredImage(context, stock) && image !== volume?.configuredImage)
    return {
      ...common,
      hint: `Remove ${image} from serverImages in overcast-cfn.yml, unless you can make it run.`,
      failedImage: image,
    };
  return {
    ...common,
    hint: error.hint ?? `Pull ${image}, or replace it with --image ${stock}=<image>.`,
  };
}
