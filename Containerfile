# docker build -f Containerfile -t deliberd .
#
# Not tested with a container engine. packaging/check runs these instructions in a chroot instead.
FROM golang:1.26 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags='-s -w' -o bin/deliberd ./cmd/deliberd

FROM busybox:1.37
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /src/bin/deliberd /usr/bin/deliberd
COPY --from=build /src/packaging/deliberd-member /usr/bin/deliberd-member
RUN mkdir -p /var/lib/deliberd /invitations && chown 65532:65532 /var/lib/deliberd /invitations
USER 65532:65532
WORKDIR /var/lib/deliberd
VOLUME /var/lib/deliberd
ENV DELIBERD_LISTEN=/ip4/0.0.0.0/tcp/7701
EXPOSE 7700 7701
ENTRYPOINT ["deliberd"]
CMD ["run"]
