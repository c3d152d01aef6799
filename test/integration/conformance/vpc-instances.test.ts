/** EC2 instances in a template. Each title cites the test that verifies the answer. */
import { ec2, ref, testNetworkRows } from '../../support/network-rows.ts';

const IMAGE = '/aws/service/ami-amazon-linux-latest/al2023-ami-minimal-kernel-default';
const instance = (architecture: string, InstanceType: string) => ({
  Subject: ec2('Instance', {
    ImageId: `{{resolve:ssm:${IMAGE}-${architecture}}}`,
    InstanceType,
    SubnetId: ref('A'),
  }),
});

testNetworkRows({
  'ec2/arm64_instance_type_with_x86_64_ami_rejected': [
    [
      'an x86_64 image on an arm64 type',
      instance('x86_64', 'm6g.large'),
      "The architecture 'arm64' of the specified instance type does not match the architecture 'x86_64' of the specified AMI.",
    ],
    ['an x86_64 image on an x86_64 type', instance('x86_64', 'm5.large')],
  ],
  'ec2/arm64_ami_on_x86_64_instance_type_rejected': [
    [
      'an arm64 image on an x86_64 type',
      instance('arm64', 'm5.large'),
      "The architecture 'x86_64' of the specified instance type does not match the architecture 'arm64' of the specified AMI. Specify an instance type and an AMI that have matching architectures, and try again. You can use 'describe-instance-types' or 'describe-images' to discover the architecture of the instance type or AMI.",
    ],
    ['an arm64 image on an arm64 type', instance('arm64', 'm6g.large')],
  ],
});
