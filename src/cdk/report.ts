// The parts of the CDK's plugin interface that the plugin uses. They fit both
// `IPolicyValidationPlugin` and `IPolicyValidationPluginBeta1`, so aws-cdk-lib is not a dependency.

/** What the CDK passes to a plugin. */
export interface ValidationContext {
  /** The templates of the stacks in the plugin's app or stage. */
  readonly templatePaths: readonly string[];
  /** Only releases that show the warnings of a successful report pass this. */
  readonly stackTemplates?: readonly unknown[];
}

/** What a plugin returns to the CDK. */
export interface ValidationReport {
  /** False stops the command. */
  readonly success: boolean;
  readonly violations: Violation[];
}

/** One entry of the CDK's validation report. */
export interface Violation {
  /** A finding code, or `NOT-CHECKED`. */
  readonly ruleName: string;
  readonly severity: 'error' | 'warning';
  readonly description: string;
  readonly fix?: string;
  readonly violatingResources: ViolatingResource[];
}

/** The construct of a violation. Older releases derive its path from the other fields. */
export interface ViolatingResource {
  readonly constructPath?: string;
  /** Empty for a whole stack. */
  readonly resourceLogicalId: string;
  readonly templatePath: string;
  readonly locations: string[];
}
