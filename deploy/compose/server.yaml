# Four hosts with one line of 'ais server', on one machine: docker compose -f server.yaml up --wait
# docs/guides/containers.md shows how to create the files in secrets/.
name: ais-server

x-host: &host
  image: ais
  pull_policy: never # the image is built locally; "ais" on a public registry is not this project
  command: ["server", "http://ais{1...4}/var/lib/ais"] # to grow, raise the number and add a service
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 2m
  healthcheck:
    test: [CMD, wget, -Y, "off", -q, -O, "-", "http://127.0.0.1:9003/readyz"]
  secrets: [cluster-secret, root-access-key, root-secret-key]
  environment:
    AIS_ENDPOINT: http://127.0.0.1:9000 # for 'docker compose exec'
    AIS_MEMORY: ${AIS_MEMORY:-1GiB} # of each host; without it, each would take half of the machine
    AIS_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
    MINIO_ROOT_USER_FILE: /run/secrets/root-access-key
    MINIO_ROOT_PASSWORD_FILE: /run/secrets/root-secret-key

services:
  ais1:
    <<: *host
    hostname: ais1
    ports: ["127.0.0.1:9000:9000"]
    volumes: ["ais1:/var/lib/ais"]
  ais2:
    <<: *host
    hostname: ais2
    ports: ["127.0.0.1:9010:9000"]
    volumes: ["ais2:/var/lib/ais"]
  ais3:
    <<: *host
    hostname: ais3
    ports: ["127.0.0.1:9020:9000"]
    volumes: ["ais3:/var/lib/ais"]
  ais4:
    <<: *host
    hostname: ais4
    ports: ["127.0.0.1:9030:9000"]
    volumes: ["ais4:/var/lib/ais"]

volumes:
  ais1:
  ais2:
  ais3:
  ais4:

secrets:
  cluster-secret: {file: ./secrets/cluster-secret}
  root-access-key: {file: ./secrets/root-access-key}
  root-secret-key: {file: ./secrets/root-secret-key}
