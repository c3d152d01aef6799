# image: ministackorg/ministack:1.5.33
FROM registry.invalid/debian-servers:12
WORKDIR /opt/ministack
ENV PYTHONUNBUFFERED=1 PYTHONOPTIMIZE=2
VOLUME /docker-entrypoint-initaws.d /etc/localstack/init
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s --retries=3 \
  CMD ["python3", "-c", "from urllib.request import urlopen; urlopen('http://localhost:4566/_ministack/health')"]
ENTRYPOINT ["python3", "-m", "ministack"]
