"""Synthesizes apps in one process, because loading the CDK takes longer than most apps.

Each line of standard input is a JSON request. The answer is a line with null, or with the error.
"""

import json
import sys
import traceback

import aws_cdk as cdk
from aws_cdk import aws_ec2, aws_ecs, aws_ecs_patterns, aws_efs, aws_iam

MODULES = {
    "cdk": cdk,
    "ec2": aws_ec2,
    "ecs": aws_ecs,
    "ecs_patterns": aws_ecs_patterns,
    "efs": aws_efs,
    "iam": aws_iam,
}

for line in sys.stdin:
    request = json.loads(line)
    try:
        app = cdk.App(
            outdir=request["outdir"],
            context=request["context"],
            stack_traces=False,
            analytics_reporting=False,
        )
        scope = {"app": app, "shop": cdk.Stack(app, "Shop"), "directory": request["directory"]}
        exec(request["source"], {**MODULES, **scope})
        app.synth()
        print("null", flush=True)
    except Exception:
        print(json.dumps(traceback.format_exc()), flush=True)
