# Stands in for pgvector/pgvector, or for the official postgres image of the same version.
FROM registry.invalid/debian-servers:12
COPY --from=server . /usr/local/
COPY --from=postgres docker-entrypoint.sh /usr/local/bin/
ENV LANG=C.UTF-8
VOLUME /var/lib/postgresql/data
ENTRYPOINT ["docker-entrypoint.sh"]
