# Build from the repository root: docker build -f deploy/Dockerfile --build-arg VERSION=v1.2.3 -t ais .

FROM --platform=$BUILDPLATFORM golang:1.26 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
ARG VERSION
RUN CGO_ENABLED=0 GOARCH=$TARGETARCH go build -trimpath -buildvcs=false -ldflags "-s -w -X github.com/ais/ais/cli.release=$VERSION" -o /out/ais ./cmd/ais
RUN mkdir /out/data

# Alpine supplies CA certificates, wget for the health check, and a shell for repairs.
FROM alpine:3.22
COPY --from=build /out/ais /usr/bin/ais
COPY --from=build --chown=65532:65532 /out/data /var/lib/ais
USER 65532:65532
ENV AIS_DIR=/var/lib/ais AIS_LISTEN=0.0.0.0:8080
VOLUME /var/lib/ais
EXPOSE 8080 8081 8082 8082/udp 8083
# For block devices, set AIS_ISCSI_PORTAL=0.0.0.0:3260 and AIS_ISCSI_ACCESS=0.0.0.0:3261, and publish both ports.
HEALTHCHECK --interval=5s --timeout=3s --start-period=5m CMD ["wget", "-q", "-O", "-", "http://127.0.0.1:8083/readyz"]
ENTRYPOINT ["/usr/bin/ais"]
CMD ["node"]
