# Build from the repository root: docker build -f deploy/Dockerfile --build-arg COMMIT=$(git rev-parse HEAD) -t ais .
# It must also work without BuildKit, which alone sets BUILDPLATFORM and TARGETARCH.

FROM --platform=${BUILDPLATFORM:-linux} golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
ARG VERSION
ARG COMMIT
RUN CGO_ENABLED=0 GOARCH=$TARGETARCH go build -trimpath -buildvcs=false -ldflags "-s -w -X github.com/ais/ais/cli.release=$VERSION -X github.com/ais/ais/cli.revision=$COMMIT" -o /out/ais ./cmd/ais
# Group 0 is for the arbitrary users of OpenShift. COPY keeps the owner and mode of a folder only if it copies the parent.
RUN install -d -o 65532 -g 0 -m 775 /out/lib/ais
RUN install -d -m 777 /out/minio/data && install -d /out/minio/usr/bin && install -m 755 deploy/minio/* /out/minio/usr/bin && ln -s ais /out/minio/usr/bin/minio

# With --target minio: for Compose files that were written for MinIO. Their commands and health checks use bash and curl.
FROM alpine:3.22 AS minio
RUN apk add --no-cache bash curl
COPY --from=build /out/ais /usr/bin/ais
COPY --from=build /out/minio /
ENV AIS_ENDPOINT=http://127.0.0.1:9000
VOLUME /data
EXPOSE 9000
ENTRYPOINT ["/usr/bin/docker-entrypoint.sh"]
CMD ["server", "/data"]

# The default target must stay the last stage.
# Alpine supplies CA certificates, wget for the health check, and a shell for repairs.
FROM alpine:3.22
COPY --from=build /out/ais /usr/bin/ais
COPY --from=build /out/lib /var/lib
USER 65532:65532
ENV AIS_DIR=/var/lib/ais AIS_LISTEN=0.0.0.0:8080
VOLUME /var/lib/ais
EXPOSE 8080 8081 8082 8082/udp 8083
# For block devices, set AIS_ISCSI_PORTAL=0.0.0.0:3260 and AIS_ISCSI_ACCESS=0.0.0.0:3261, and publish both ports.
# BusyBox's wget ignores no_proxy, hence -Y off.
HEALTHCHECK --interval=5s --timeout=3s --start-period=5m CMD ["wget", "-Y", "off", "-q", "-O", "-", "http://127.0.0.1:8083/readyz"]
ENTRYPOINT ["/usr/bin/ais"]
CMD ["node"]
