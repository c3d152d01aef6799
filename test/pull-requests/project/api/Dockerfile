FROM python:3.15-slim
ENV PYTHONUNBUFFERED=1
WORKDIR /app
RUN pip install --no-cache-dir boto3 pg8000
COPY . .
USER nobody
EXPOSE 8000
CMD ["python", "server.py"]
