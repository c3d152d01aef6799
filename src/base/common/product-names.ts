/** The names that a project's configuration can have. */
export const CONFIG_FILES = ['overcast-cfn.yml', 'overcast-cfn.yaml'] as const;

/** Turns the CDK plugin off. It is set for every app that overcast-cfn runs. */
export const SKIP_PLUGIN_VARIABLE = 'OVERCAST_CFN_SKIP_PLUGIN';
