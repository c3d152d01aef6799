# A proxy on a fixed host port of the cluster's only EC2 instance. host-port-rollout-after.yml updates it.
# Ends in CREATE_COMPLETE.
#
#   overcast-cfn deploy templates/host-port-rollout-before.yml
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
          Image: registry.example.com/edge/proxy:1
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
