FROM python:3.15-slim
ENV PYTHONUNBUFFERED=1
WORKDIR /app
RUN pip install --no-cache-dir flask==3.1.3 pg8000==1.31.8 waitress==3.1.1
COPY *.py ./
USER nobody
EXPOSE 8080
STOPSIGNAL SIGINT
CMD ["waitress-serve", "--port=8080", "app:app"]
