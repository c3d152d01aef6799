# The next revision of host-port-rollout-before.yml. Its task cannot start while the old one holds port 8080,
# and the default MinimumHealthyPercent of 100 keeps the old one, so the rollout never ends.
# Ends in UPDATE_ROLLBACK_COMPLETE, verdict would-hang, with PORT-TAKEN.
#
#   overcast-cfn deploy templates/host-port-rollout-after.yml --base templates/host-port-rollout-before.yml
AWSTemplateFormatVersion: "2010-09-09"
Parameters:
  ImageId:
    Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>
    Default: /aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id
Resources:
  Cluster:
    Type: AWS::ECS::Cluster
  Instance:
    Type: AWS::EC2::Instance
    Properties:
      ImageId: !Ref ImageId
      InstanceType: t3.small
      IamInstanceProfile: ecsInstanceRole
      UserData:
        Fn::Base64: !Sub |
          #!/bin/bash
          echo ECS_CLUSTER=${Cluster} >> /etc/ecs/ecs.config
  TaskDefinition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: bridge
      ContainerDefinitions:
        - Name: proxy
          Image: registry.example.com/edge/proxy:2
          Memory: 128
          PortMappings:
            - { ContainerPort: 8080, HostPort: 8080 }
  Service:
    Type: AWS::ECS::Service
    DependsOn: Instance
    Properties:
      Cluster: !Ref Cluster
      ServiceName: proxy
      TaskDefinition: !Ref TaskDefinition
      LaunchType: EC2
      DesiredCount: 1
