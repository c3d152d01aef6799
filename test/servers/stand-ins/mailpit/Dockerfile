# Stands in for axllent/mailpit.
FROM registry.invalid/debian-servers:12
COPY --from=server bin/mailpit /mailpit
HEALTHCHECK --interval=15s CMD ["/mailpit", "readyz"]
ENTRYPOINT ["/mailpit"]
