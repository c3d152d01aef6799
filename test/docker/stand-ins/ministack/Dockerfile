# image: ministackorg/ministack:1.5.33
FROM registry.invalid/debian-servers:12
WORKDIR /opt/ministack
ENV PYTHONUNBUFFERED=1 PYTHONOPTIMIZE=2
ENTRYPOINT ["python3", "-m", "ministack"]
